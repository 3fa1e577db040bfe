using Akka.Util;
using Mesh.Configuration;
using Mesh.Primitives;

namespace Mesh.Hosting;

/// <summary>Checks the rules between settings that are valid by themselves.</summary>
internal static class OptionsValidator
{
    internal static void Check(SettingsReader settings, MeshOptions options)
    {
        CheckAppVersion(settings);
        var (requests, links, detection) = (options.Requests, options.Links, options.Detection);
        AtMost(settings, ("mesh.requests.default-deadline", requests.DefaultDeadline), ("mesh.requests.max-deadline", requests.MaxDeadline));
        AtMost(
            settings,
            ("mesh.requests.retry.min-backoff", requests.Retry.MinBackoff),
            ("mesh.requests.retry.max-backoff", requests.Retry.MaxBackoff));
        AtMost(settings, ("mesh.links.reconnect-min", links.ReconnectMin), ("mesh.links.reconnect-max", links.ReconnectMax));
        AtMost(
            settings,
            ("mesh.detection.busy-ping-interval", detection.BusyPingInterval),
            ("mesh.detection.ping-interval", detection.PingInterval));
        AtMost(settings, ("mesh.detection.tick", detection.Tick), ("mesh.detection.min-ping-timeout", detection.MinPingTimeout));
        AtMost(settings, ("mesh.drain.announce", options.Drain.Announce), ("mesh.drain.timeout", options.Drain.Timeout));
        AtMost(settings, ("mesh.ejection.first", options.Ejection.First), ("mesh.ejection.longest", options.Ejection.Longest));
        OutboxHoldsAPayload(settings, options);
        LeaseOutlastsPings(settings, options);
        SoleSeedWaitOutlastsLeases(settings, options);
        AloneOnlyOnLoopback(settings, options);
        PbmOptionsValidator.Check(settings, options);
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

    /// <summary>A node must have lost its lease before it is downed, with a quarter to spare for late detection.</summary>
    internal static void LeaseEndsBeforeDowning(SettingsReader settings, LeaseOptions lease, TimeSpan? stableAfter)
    {
        const string Duration = "mesh.lease.duration";
        if (stableAfter is null)
        {
            settings.Fault(AkkaConfig.StableAfterKey, settings.Given.GetValueOrDefault(AkkaConfig.StableAfterKey), "a duration, such as 7s");
        }
        else if (!EndsBeforeDowning(lease, stableAfter.Value) && settings.AreValid(Duration))
        {
            settings.Fault(
                Duration,
                Quantity.Show(lease.Duration),
                $"less than 80% of {AkkaConfig.StableAfterKey} ({Quantity.Show(stableAfter.Value)})");
        }
    }

    internal static bool EndsBeforeDowning(LeaseOptions lease, TimeSpan stableAfter) => lease.Duration * 1.25 < stableAfter;

    /// <summary>Leases are renewed with the answers to pings: a lost answer must not cost the lease.</summary>
    private static void LeaseOutlastsPings(SettingsReader settings, MeshOptions options)
    {
        const string Duration = "mesh.lease.duration";
        const string Pings = "mesh.detection.ping-interval";
        var interval = options.Detection.PingInterval;
        if (options.Lease.Duration < 3 * interval && settings.AreValid(Duration, Pings))
        {
            var found = Quantity.Show(options.Lease.Duration);
            settings.Fault(Duration, found, $"at least three times {Pings} ({Quantity.Show(interval)})");
        }
    }

    /// <summary>
    /// A sole voter that restarts may have granted leases before; they must have expired when it forms a cluster.
    /// </summary>
    private static void SoleSeedWaitOutlastsLeases(SettingsReader settings, MeshOptions options)
    {
        const string Wait = "mesh.formation.sole-seed-wait";
        const string Duration = "mesh.lease.duration";
        var (wait, duration) = (options.Formation.SoleSeedWait, options.Lease.Duration);
        if (wait < duration * 1.25 && settings.AreValid(Wait, Duration))
        {
            settings.Fault(Wait, Quantity.Show(wait), $"at least 1.25 times {Duration} ({Quantity.Show(duration)})");
        }
    }

    /// <summary>
    /// Where other nodes are possible, a seed that lost them would form a second cluster. With more voters it has no effect.
    /// </summary>
    private static void AloneOnlyOnLoopback(SettingsReader settings, MeshOptions options)
    {
        const string Alone = "mesh.formation.alone";
        var node = options.Node;
        var isSole = node.Seeds.Length <= 1 && NodeRoles.IsVoter(node);
        if (options.Formation.Alone && isSole && !NodeOptionsReader.IsLoopback(node.Hostname) && settings.AreValid(Alone, "mesh.node.hostname", "mesh.node.seeds"))
        {
            settings.Fault(Alone, "on", $"off, because mesh.node.hostname ({node.Hostname}) is not a loopback address");
        }
    }

    private static void AtMost(
        SettingsReader settings,
        (string Path, TimeSpan Value) lesser,
        (string Path, TimeSpan Value) greater)
    {
        if (lesser.Value > greater.Value && settings.AreValid(lesser.Path, greater.Path))
        {
            settings.Fault(lesser.Path, Quantity.Show(lesser.Value), $"at most {greater.Path} ({Quantity.Show(greater.Value)})");
        }
    }

    private static void OutboxHoldsAPayload(SettingsReader settings, MeshOptions options)
    {
        const string Outbox = "mesh.links.max-outbox";
        const string Payload = "mesh.requests.max-payload";
        if (options.Links.MaxOutboxBytes < options.Requests.MaxPayloadBytes && settings.AreValid(Outbox, Payload))
        {
            var least = Quantity.Show(options.Requests.MaxPayloadBytes);
            settings.Fault(Outbox, Quantity.Show(options.Links.MaxOutboxBytes), $"at least {Payload} ({least})");
        }
    }
}
