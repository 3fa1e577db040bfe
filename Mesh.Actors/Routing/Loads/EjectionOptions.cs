using Mesh.Primitives;
using static Mesh.Primitives.Units;

namespace Mesh.Configuration;

/// <summary>
/// The outlier ejection settings (<c>mesh.ejection</c>). Routing temporarily avoids a node that keeps failing requests. Ejection applies
/// only to stateless services.
/// </summary>
/// <param name="Enabled">Whether failing nodes are ejected.</param>
/// <param name="FailuresInARow">The number of consecutive failures that ejects a node. The minimum is 1.</param>
/// <param name="LeastRequests">
/// The number of requests that a node must receive within ten seconds before its success rate is checked. The minimum is 1.
/// </param>
/// <param name="LeastGood">The success rate below which a node is ejected, from 0 to 1.</param>
/// <param name="First">The duration of the first ejection. Each further ejection lasts twice as long as the previous ejection.</param>
/// <param name="Longest">The maximum duration of an ejection, before jitter is added.</param>
internal sealed record EjectionOptions(
    bool Enabled,
    int FailuresInARow,
    int LeastRequests,
    double LeastGood,
    TimeSpan First,
    TimeSpan Longest)
{
    public static EjectionOptions Read(SettingsReader settings)
    {
        const string First = "mesh.ejection.first", Longest = "mesh.ejection.longest";
        var options = new EjectionOptions(
            settings.Flag("mesh.ejection.enabled"),
            settings.Number("mesh.ejection.failures-in-a-row", 1, 1_000),
            settings.Number("mesh.ejection.least-requests", 1, 100_000),
            settings.Fraction("mesh.ejection.least-good", 0, 1),
            settings.Duration(First, 10 * Millisecond, Hour),
            settings.Duration(Longest, 10 * Millisecond, Hour));
        settings.CheckAtMost((First, options.First), (Longest, options.Longest));
        return options;
    }
}
