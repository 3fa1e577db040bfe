namespace Mesh.Inspection.Protocol;

/// <summary>The protocol versions that this build supports, and how two sides agree on one.</summary>
public static class ProtocolVersion
{
    /// <summary>The lowest supported version.</summary>
    public const int Min = 1;

    /// <summary>The highest supported version.</summary>
    public const int Max = 1;

    /// <summary>The highest version that both ranges contain; null if there is none.</summary>
    public static int? Common(int min, int max)
    {
        var highest = Math.Min(max, Max);
        return min <= max && highest >= Math.Max(min, Min) ? highest : null;
    }
}
