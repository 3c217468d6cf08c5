/**
 * The released commits, oldest first. What they stored must open in every later version, and programs that were written against them
 * must keep working. After a release, add its commit here and run `npm run record-releases`.
 */
export interface Release {
  /** The short form of the commit. Its recordings have this name. */
  readonly name: string;
  readonly commit: string;
  /** The level on which its members agree. Undefined: they cannot, and the release does not run beside a later one. */
  readonly featureLevel: number | undefined;
}

export const RELEASES: readonly Release[] = [
  { name: 'e145d2f', commit: 'e145d2f318d5c26bcee6dfed1405d5d3d36bea84', featureLevel: undefined },
  { name: '3ad03d55', commit: '3ad03d552eedd789e44bd8bc27b03fcb928a2e54', featureLevel: 23 },
  { name: '934fac54', commit: '934fac5468489c9a9e0456b8e76e25c316f9e6ae', featureLevel: 29 },
  { name: 'a4132352', commit: 'a41323526ee8160abd791c2935e0dcf8932fc6a9', featureLevel: 33 },
  { name: 'cd77a62f', commit: 'cd77a62fd591cfa763b41bd7dd5e29eef3c016e5', featureLevel: 34 },
  { name: '1d09b28f', commit: '1d09b28fe7883e89164fda9c2afdd0fa5ece5943', featureLevel: 41 },
  { name: 'f0a97ea1', commit: 'f0a97ea1344e13b239ef8df4d81f5bbbb9691fad', featureLevel: 42 },
  { name: 'c2f4fd69', commit: 'c2f4fd69694228ea6d2845ed7e097e4e14044e88', featureLevel: 43 },
  { name: 'a13aaf27', commit: 'a13aaf270494c5356867e0c4a5200be2a52d5f92', featureLevel: 44 },
  { name: '76fda14d', commit: '76fda14d76cd1756094d465e330499fdc6b983eb', featureLevel: 44 },
  { name: '65635068', commit: '656350688ec2848cff93d28464fdace2ed7be69b', featureLevel: 44 },
  { name: 'ddb10c32', commit: 'ddb10c32a2843bbc47430960b19a908db0118310', featureLevel: 44 },
  { name: '709d1b94', commit: '709d1b94245191dd623a89ac1c774c2440372834', featureLevel: 44 },
  { name: 'eddb8449', commit: 'eddb8449a814525c35827e9317ca9b852fc4268f', featureLevel: 44 },
  { name: '460e767b', commit: '460e767bc15bf625091902795d28adbd3e2e302f', featureLevel: 44 },
  { name: '50a40294', commit: '50a402949655a1630645fe92ddbf8f17bcfc2da7', featureLevel: 45 },
  { name: 'c72f2590', commit: 'c72f259028e4ee3c794460380f66739635b1f654', featureLevel: 46 },
  { name: 'a921f505', commit: 'a921f505b6dc9f3a7a915432032f90987258f627', featureLevel: 47 },
];
