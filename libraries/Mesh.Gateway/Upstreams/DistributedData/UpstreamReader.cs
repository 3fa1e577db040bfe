using System.Collections.Immutable;
using Akka.Configuration;
using Mesh.Primitives;
using Mesh.Routing;

namespace Mesh.Upstreams;

/// <summary>
/// Reads <c>mesh.upstreams</c>, with defaults from <c>mesh.upstream-defaults</c>: from a file, or from a change made through the
/// API.
/// </summary>
internal static class UpstreamReader
{
    internal const string Upstreams = "mesh.upstreams";
    private const string Defaults = "mesh.upstream-defaults";
    private static readonly TimeSpan TenMilliseconds = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    /// <summary>Reads all upstreams that have a section, sorted by name.</summary>
    internal static ImmutableArray<UpstreamSection> Read(SettingsReader settings)
    {
        ReadDefinition(settings, name: string.Empty, Defaults); // for its faults, whether an upstream uses them or not
        var sections = settings.SectionsBelow(Upstreams, InstanceValidator.IsName, "upstream name", InstanceValidator.WantedName)
            .Select(name =>
                new UpstreamSection(ReadDefinition(settings, name), ReadSettings(settings, name), ReadInstances(settings, name)))
            .ToImmutableArray();
        foreach (var hosts in sections
            .SelectMany(section => section.Definition.AllHosts, (section, host) => (section.Definition.Name, host))
            .GroupBy(pair => pair.host, HostName.Comparer).Where(group => group.Count() > 1))
        {
            settings.Fault($"The host {hosts.Key} is used by the upstreams {string.Join(" and ", hosts.Select(pair => pair.Name))}; each "
                + "host name must belong to only one upstream.");
        }

        return sections;
    }

    /// <summary>Reads how requests to one upstream are forwarded.</summary>
    internal static UpstreamDefinition ReadDefinition(SettingsReader settings, string name) =>
        ReadDefinition(settings, name, $"{Upstreams}.{name}");

    private static UpstreamDefinition ReadDefinition(SettingsReader settings, string name, string section)
    {
        string At(string key) => $"{section}.{key}";
        string Else(string key) => $"{Defaults}.{key}";
        return new()
        {
            Name = name,
            Hosts = Hosts(settings, At("hosts")),
            Dns = Dns(settings, At("dns")),
            Key = Key(settings, At("key"), Else("key")),
            Policy = settings.Choice(At("policy"), RoutePolicies.ForKeys, Else("policy")),
            KeylessPolicy = settings.Choice(At("keyless-policy"), RoutePolicies.Keyless, Else("keyless-policy")),
            LoadFactor = settings.Fraction(At("load-factor"), 1.01, 10, Else("load-factor")),
            SlowStart = settings.Duration(At("slow-start"), TimeSpan.Zero, TimeSpan.FromMinutes(10), Else("slow-start")),
            Hedge = settings.Flag(At("hedge"), Else("hedge")),
            Deadline = settings.Duration(At("deadline"), TenMilliseconds, Hour, Else("deadline")),
            IdleTimeout = settings.Duration(At("idle-timeout"), TenMilliseconds, TimeSpan.FromDays(1), Else("idle-timeout")),
            MaxInFlight = settings.Number(At("max-in-flight"), 1, 65_536, Else("max-in-flight")),
            ReplayLimit = settings.Bytes(At("replay-limit"), 0, 16 << 20, Else("replay-limit")),
            Http2 = settings.Flag(At("http2"), Else("http2")),
            PreferZone = settings.Flag(At("prefer-zone"), Else("prefer-zone")),
            Check = Check(settings, key => At($"check.{key}"), key => Else($"check.{key}")),
        };
    }

    /// <summary>The section's own keys and values as written, without the instances.</summary>
    internal static ImmutableSortedDictionary<string, string> ReadSettings(SettingsReader settings, string name)
    {
        var section = $"{Upstreams}.{name}.";
        return settings.Given
            .Where(given => given.Key.StartsWith(section, StringComparison.Ordinal) && !given.Value.IsSection
                && !given.Key.StartsWith(section + "instances.", StringComparison.Ordinal))
            .ToImmutableSortedDictionary(
                given => given.Key[section.Length..],
                given => given.Value.List is { } list ? string.Join(",", list) : given.Value.Text ?? string.Empty,
                StringComparer.Ordinal);
    }

    /// <summary>Builds a definition from the keys of a section.</summary>
    /// <param name="written">The keys of the section with their values.</param>
    /// <param name="name">The upstream's name.</param>
    /// <param name="below">The configuration that supplies everything else.</param>
    internal static UpstreamDefinition CreateDefinition(
        ImmutableSortedDictionary<string, string> written, string name, Config below) =>
        ReadDefinition(new SettingsReader(ConfigOf(name, written), below), name);

    /// <summary>Creates a configuration with only these keys of an upstream's section.</summary>
    internal static Config ConfigOf(string name, IEnumerable<KeyValuePair<string, string>> written) =>
        ConfigurationFactory.ParseString(string.Join('\n', written.Select(
            pair => $"{SettingsTree.QuotedPath($"{Upstreams}.{name}.{pair.Key}")} = {SettingsTree.Quote(pair.Value)}")));

    /// <summary>Reads the instances of one upstream, sorted by id.</summary>
    internal static ImmutableArray<UpstreamInstance> ReadInstances(SettingsReader settings, string name)
    {
        var instances = settings.SectionsBelow(
            $"{Upstreams}.{name}.instances", InstanceValidator.IsId, "instance ID", InstanceValidator.WantedId)
            .Select(id => ReadInstance(settings, name, id))
            .OfType<UpstreamInstance>()
            .ToImmutableArray();
        foreach (var same in instances.GroupBy(instance => instance.Address).Where(group => group.Count() > 1))
        {
            settings.Fault($"{Upstreams}.{name}.instances has the address {same.Key} for "
                + $"{string.Join(" and ", same.Select(one => one.Id))}; each address must be listed only once.");
        }

        return instances;
    }

    /// <summary>Reads one instance; null when its address is missing or invalid.</summary>
    internal static UpstreamInstance? ReadInstance(SettingsReader settings, string service, string id)
    {
        var section = $"{Upstreams}.{service}.instances.{SettingsTree.Part(id)}";
        var metadata = Metadata(settings, $"{section}.metadata");
        var weight = settings.Has($"{section}.weight") ? settings.Number($"{section}.weight", 1, 100) : 1;
        TimeSpan? timeToLive = settings.Has($"{section}.ttl")
            ? settings.Duration($"{section}.ttl", TimeSpan.FromSeconds(1), TimeSpan.FromDays(1))
            : null;
        var zone = settings.Has($"{section}.zone") ? settings.Text($"{section}.zone") : string.Empty;
        if (!InstanceValidator.IsZone(zone))
        {
            settings.Fault($"{section}.zone", Setting.Show(zone), InstanceValidator.WantedZone);
        }

        if (!settings.Has($"{section}.address"))
        {
            settings.Fault($"{section}.address is missing; it must be {InstanceValidator.WantedAddress}.");
            return null;
        }

        var text = settings.Text($"{section}.address", InstanceValidator.WantedAddress);
        if (InstanceValidator.Address(text) is not { } address)
        {
            settings.Fault($"{section}.address", Setting.Show(text), InstanceValidator.WantedAddress);
            return null;
        }

        return new(service, id, address, weight, zone) { Metadata = metadata, TimeToLive = timeToLive };
    }

    private static ImmutableSortedDictionary<string, string> Metadata(SettingsReader settings, string section)
    {
        var metadata = settings.Given.Keys
            .Where(path => path.StartsWith(section + ".", StringComparison.Ordinal))
            .ToImmutableSortedDictionary(
                path => string.Join('.', SettingsTree.Parts(path).Skip(SettingsTree.Parts(section).Count())),
                path => settings.Text(path),
                StringComparer.Ordinal);
        if (InstanceValidator.BytesOf(metadata) is > InstanceValidator.MaxMetadataBytes and var bytes)
        {
            settings.Fault($"{section} has {bytes} bytes; the maximum is {InstanceValidator.MaxMetadataBytes}.");
        }

        return metadata;
    }

    private static HealthCheck Check(SettingsReader settings, Func<string, string> at, Func<string, string> orElse)
    {
        var (path, status) = (settings.Text(at("path"), orElse: orElse("path")), settings.Text(at("status"), orElse: orElse("status")));
        if (!path.StartsWith('/') || path.Any(letter => letter is <= ' ' or > '~'))
        {
            settings.Fault(
                settings.EffectivePath(at("path"), orElse("path")), Setting.Show(path), "a percent-encoded path that begins with a slash");
        }

        var range = StatusRange.Parse(status);
        if (range is null)
        {
            settings.Fault(
                settings.EffectivePath(at("status"), orElse("status")),
                Setting.Show(status),
                "a status such as 200, or a range such as 200-299");
        }

        return new()
        {
            Enabled = settings.Flag(at("enabled"), orElse("enabled")),
            Path = path,
            Interval = settings.Duration(at("interval"), TimeSpan.FromMilliseconds(100), Hour, orElse("interval")),
            Timeout = settings.Duration(at("timeout"), TenMilliseconds, TimeSpan.FromMinutes(1), orElse("timeout")),
            SuspectAfter = settings.Duration(at("suspect-after"), TenMilliseconds, TimeSpan.FromMinutes(1), orElse("suspect-after")),
            Status = range ?? default,
            Body = settings.Text(at("body"), orElse: orElse("body")),
            UnhealthyAfter = settings.Number(at("unhealthy-after"), 1, 100, orElse("unhealthy-after")),
            HealthyAfter = settings.Number(at("healthy-after"), 1, 100, orElse("healthy-after")),
            Probers = settings.Number(at("probers"), 1, 16, orElse("probers")),
        };
    }

    private static ImmutableArray<string> Hosts(SettingsReader settings, string path)
    {
        if (!settings.Has(path))
        {
            return [];
        }

        ImmutableArray<string> hosts = [.. settings.List(path).Select(host => HostName.WithoutDot(host).ToString())];
        foreach (var host in hosts.Where(host => !InstanceValidator.IsHost(host)))
        {
            settings.Fault(path, Setting.Show(host), "a list of lowercase host names");
        }

        return hosts;
    }

    private static ImmutableArray<DnsName> Dns(SettingsReader settings, string path)
    {
        if (!settings.Has(path))
        {
            return [];
        }

        var names = ImmutableArray.CreateBuilder<DnsName>();
        foreach (var text in settings.List(path))
        {
            if (DnsName.Parse(text, out var wanted) is not { } name)
            {
                settings.Fault(path, Setting.Show(text), wanted);
            }
            else if (names.Contains(name))
            {
                settings.Fault($"{path} has {name} twice; each name must be listed only once.");
            }
            else
            {
                names.Add(name);
            }
        }

        if (names.Count > DnsName.MaxPerUpstream)
        {
            settings.Fault(path, $"a list of {names.Count} names", $"a list of at most {DnsName.MaxPerUpstream}");
        }

        return names.ToImmutable();
    }

    private static KeySource Key(SettingsReader settings, string path, string orElse)
    {
        var text = settings.Text(path, KeySource.Wanted, orElse);
        if (KeySource.TryParse(text, out var source))
        {
            return source;
        }

        settings.Fault(settings.EffectivePath(path, orElse), Setting.Show(text), KeySource.Wanted);
        return KeySource.None;
    }
}
