namespace Mesh.TypedServices;

/// <summary>A comparer of Mesh's that finds the same strings equal as the default comparer does, so that nothing is lost with it.</summary>
internal interface IOrdinalComparer : IEqualityComparer<string>;
