namespace Mesh.Gateway.Dashboard.Views;

/// <summary>Severity, from the best to the worst. The page shows each by a word and a shape as well as by its colour.</summary>
public enum Tone
{
    /// <summary>Healthy.</summary>
    Well,

    /// <summary>Temporary and expected.</summary>
    Passing,

    /// <summary>Questionable: requests may be routed around it.</summary>
    Doubtful,

    /// <summary>Failed.</summary>
    Bad,
}
