namespace Mesh.Tests.Support;

/// <summary>Starts test clusters with the defaults that the manual recommends.</summary>
internal static class CurrentMesh
{
    /// <summary>The setting for a test of the values that apply without a level.</summary>
    public const string WithoutLevel = "mesh.defaults = none";
}
