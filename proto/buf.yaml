version: v2
modules:
  - path: .
lint:
  use:
    - STANDARD
  ignore:
    # The package name is fixed by the wire format; it carries no version suffix.
    - google
  ignore_only:
    # These names are what travels, in google.rpc.ErrorInfo.
    ENUM_VALUE_PREFIX:
      - sexton/v1/error_reason.proto
breaking:
  use:
    - FILE
    # A field or an enum value may go if its number and its name are reserved.
    - FIELD_NO_DELETE_UNLESS_NUMBER_RESERVED
    - FIELD_NO_DELETE_UNLESS_NAME_RESERVED
    - ENUM_VALUE_NO_DELETE_UNLESS_NUMBER_RESERVED
    - ENUM_VALUE_NO_DELETE_UNLESS_NAME_RESERVED
  except:
    - FIELD_NO_DELETE
    - ENUM_VALUE_NO_DELETE
