namespace Mesh.Inspection.Protocol;

/// <summary>Defines the supported versions of the <c>pbm</c> protocol, and negotiates a common version.</summary>
internal static class ProtocolVersion
{
    /// <summary>The lowest supported version.</summary>
    public const int Min = 1;

    /// <summary>The highest supported version.</summary>
    public const int Max = 1;

    /// <summary>Returns the highest supported version within the specified range, or null if there is none.</summary>
    public static int? Common(int min, int max)
    {
        var highest = Math.Min(max, Max);
        return min <= max && highest >= Math.Max(min, Min) ? highest : null;
    }
}
