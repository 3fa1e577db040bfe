namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>A load under which contenders are measured.</summary>
/// <param name="Inside">Whether the caller is one of the nodes. Otherwise it is a process that hosts no keys.</param>
/// <param name="InFlight">How many requests are in flight at any time.</param>
internal readonly record struct Cell(bool Inside, int InFlight)
{
    public override string ToString() =>
        $"caller {(Inside ? "inside" : "outside")}, {InFlight:N0} in flight";
}
