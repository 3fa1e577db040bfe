using Mesh.Primitives;
using static Mesh.Primitives.Units;

namespace Mesh.Configuration;

/// <summary>The graceful shutdown settings (<c>mesh.drain</c>).</summary>
/// <param name="Announce">How long a node continues to accept requests after it has announced its shutdown.</param>
/// <param name="Timeout">The time limit of the whole drain. The node cancels requests that are still running after this time.</param>
internal sealed record DrainOptions(TimeSpan Announce, TimeSpan Timeout)
{
    public static DrainOptions Read(SettingsReader settings)
    {
        const string Announce = "mesh.drain.announce", Timeout = "mesh.drain.timeout";
        var options = new DrainOptions(settings.Duration(Announce, TimeSpan.Zero, Minute), settings.Duration(Timeout, TimeSpan.Zero, Minute));
        settings.CheckAtMost((Announce, options.Announce), (Timeout, options.Timeout));
        return options;
    }
}
