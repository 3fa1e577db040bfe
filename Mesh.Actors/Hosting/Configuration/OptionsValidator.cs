using Akka.Util;
using Mesh.Configuration;
using Mesh.Primitives;

namespace Mesh.Hosting;

/// <summary>Checks the rules that span subjects: the node's ports, and the settings of Akka.NET.</summary>
internal static class OptionsValidator
{
    internal static void Check(SettingsReader settings, MeshOptions options, TimeSpan? stableAfter)
    {
        CheckAppVersion(settings);
        CheckDowning(settings, options.Lease, stableAfter);
        PortsDiffer(settings, ("mesh.node.data-port", options.Node.DataPort), ("mesh.node.port", options.Node.Port));
        PortsDiffer(settings, ("petabridge.cmd.port", options.Pbm.Port), ("mesh.node.port", options.Node.Port));
        PortsDiffer(settings, ("petabridge.cmd.port", options.Pbm.Port), ("mesh.node.data-port", options.Node.DataPort));
    }

    /// <summary>
    /// Two listeners of one node need different ports; with 0 the system chooses, and never the same port twice.
    /// </summary>
    internal static void PortsDiffer(SettingsReader settings, (string Path, int Port) one, (string Path, int Port) other)
    {
        if (one.Port == other.Port && one.Port != 0 && settings.AreValid(one.Path, other.Path))
        {
            settings.Fault(one.Path, one.Port, $"different from {other.Path}");
        }
    }

    /// <summary>Akka.NET parses the version only when its cluster starts, and its exception would end the process.</summary>
    private static void CheckAppVersion(SettingsReader settings)
    {
        const string Key = "akka.cluster.app-version";
        if (settings.Find(Key) is not { Text: { } version } setting)
        {
            return;
        }

        try
        {
            _ = AppVersion.Create(version);
        }
        catch (Exception exception) when (exception is FormatException or OverflowException or ArgumentException)
        {
            settings.Fault(Key, setting, "a version with at most three numbers, such as 1.2.3 or 1.2.3-beta");
        }
    }

    private static void CheckDowning(SettingsReader settings, LeaseOptions lease, TimeSpan? stableAfter)
    {
        if (stableAfter is null)
        {
            settings.Fault(AkkaConfig.StableAfterKey, settings.Given.GetValueOrDefault(AkkaConfig.StableAfterKey), "a duration, such as 7s");
        }
        else if (!lease.EndsBeforeDowning(stableAfter.Value) && settings.AreValid(LeaseOptions.DurationKey))
        {
            settings.Fault(
                LeaseOptions.DurationKey,
                Quantity.Show(lease.Duration),
                $"less than 80% of {AkkaConfig.StableAfterKey} ({Quantity.Show(stableAfter.Value)})");
        }
    }
}
