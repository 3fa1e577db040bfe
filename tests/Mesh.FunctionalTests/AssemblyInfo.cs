using Mesh.Tests.Support;

// Directory.Solution.targets relies on this attribute: the fast tier does not build this project.
[assembly: Slow]
