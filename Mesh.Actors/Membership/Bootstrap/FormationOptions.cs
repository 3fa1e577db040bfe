using Mesh.Primitives;
using static Mesh.Primitives.Units;

namespace Mesh.Configuration;

/// <summary>The settings for joining or forming a cluster (<c>mesh.formation</c>).</summary>
/// <param name="Alone">Whether a node that is its own only seed forms a cluster immediately.</param>
/// <param name="SoleSeedWait">How long the only seed otherwise waits to hear from a previous cluster before it forms a new cluster.</param>
/// <param name="GiveUpAfter">
/// How long a node can take to become Up after it joins or forms a cluster. After this time, the node exits.
/// </param>
internal sealed record FormationOptions(bool Alone, TimeSpan SoleSeedWait, TimeSpan GiveUpAfter)
{
    public static FormationOptions Read(SettingsReader settings, NodeOptions node, LeaseOptions lease)
    {
        const string Alone = "mesh.formation.alone", Wait = "mesh.formation.sole-seed-wait";
        var options = new FormationOptions(
            settings.Flag(Alone),
            settings.Duration(Wait, Millisecond, Minute),
            settings.Duration("mesh.formation.give-up-after", Second, 10 * Minute));

        // A sole voter that restarts may have granted leases before. They must have expired when it forms a cluster.
        if (options.SoleSeedWait < lease.Duration * 1.25 && settings.AreValid(Wait, LeaseOptions.DurationKey))
        {
            var least = $"at least 1.25 times {LeaseOptions.DurationKey} ({Quantity.Show(lease.Duration)})";
            settings.Fault(Wait, Quantity.Show(options.SoleSeedWait), least);
        }

        // Where other nodes are possible, a seed that has lost them would form a second cluster. With more voters, Alone has no effect.
        var isSole = node.Seeds.Length <= 1 && NodeRoles.IsVoter(node);
        if (options.Alone && isSole && !NodeOptionsReader.IsLoopback(node.Hostname)
            && settings.AreValid(Alone, "mesh.node.hostname", "mesh.node.seeds"))
        {
            settings.Fault(Alone, "on", $"off, because mesh.node.hostname ({node.Hostname}) is not a loopback address");
        }

        return options;
    }
}
