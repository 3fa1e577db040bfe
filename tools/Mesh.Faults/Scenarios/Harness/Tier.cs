namespace Mesh.Faults.Scenarios;

/// <summary>When a scenario runs.</summary>
internal enum Tier
{
    /// <summary>With every change.</summary>
    Change,

    /// <summary>By night, or by hand.</summary>
    Night,

    /// <summary>By hand, and some of them briefly by night.</summary>
    Attacks,
}
