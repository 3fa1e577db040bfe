using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Globalization;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Mesh.Configuration;
using Mesh.Primitives;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.CommandLine;
using Microsoft.Extensions.Configuration.EnvironmentVariables;

namespace Mesh.Hosting;

/// <summary>
/// Reads the sections <c>Mesh</c> and <c>Petabridge:Cmd</c> of a host's configuration as the settings of the same names in HOCON.
/// </summary>
/// <remarks>
/// Letter case and hyphens don't count there: a variable's name can have no hyphen, so that <c>Mesh__Node__DataPort</c> has to mean
/// <c>mesh.node.data-port</c>.
/// </remarks>
internal sealed class HostConfiguration
{
    /// <summary>Keys that are not in <c>reference.conf</c>, because their sections have names that the deployment chooses.</summary>
    private static readonly ImmutableArray<string> OfNamedSections =
        ["type", "hosts", "dns", "instances", "address", "ttl", "metadata", "hashes", "scopes"];

    private static readonly Lazy<FrozenDictionary<string, string>> Words = new(() =>
        SettingsTree.Leaves(MeshConfig.Reference(static _ => null)).Keys
            .SelectMany(SettingsTree.Parts)
            .Concat(OfNamedSections)
            .Distinct()
            .ToFrozenDictionary(WithoutHyphens, StringComparer.OrdinalIgnoreCase));

    private readonly ImmutableArray<IConfigurationProvider> _providers;
    private readonly IEnumerable<string> _variables;
    private readonly HoconObject _root = new();

    private HostConfiguration(IConfiguration configuration, IEnumerable<string> variables)
    {
        _providers = configuration is IConfigurationRoot root ? [.. root.Providers.Reverse()] : [];
        _variables = variables;
    }

    /// <summary>Returns what the configuration says now.</summary>
    /// <param name="configuration">The host's configuration.</param>
    /// <param name="variables">The names of all variables that are set: the configuration forgets their letter case.</param>
    internal static Config Read(IConfiguration configuration, IEnumerable<string> variables)
    {
        var settings = new HostConfiguration(configuration, variables);
        settings.Add(configuration.GetSection("Mesh"), ["mesh"]);
        settings.Add(configuration.GetSection("Petabridge:Cmd"), ["petabridge", "cmd"]);
        return HoconTree.ConfigOf(settings._root);
    }

    private void Add(IConfigurationSection section, ImmutableArray<string> path)
    {
        var below = section.GetChildren().Where(entry => !IsOnlyAnEmptyVariable(entry)).ToArray();
        var isList = !HasChosenNames(path) && below.All(entry => int.TryParse(entry.Key, NumberStyles.None, CultureInfo.InvariantCulture, out _));
        if (isList)
        {
            // A text replaces the entries of lower sources, and so does an empty list; entries replace a lower text.
            var replacing = RankOf(section.Path);
            below = replacing is null ? below : [.. below.Where(entry => RankOf(entry.Path) < replacing)];
        }
        else if (!string.IsNullOrEmpty(ValueOf(section)))
        {
            below = [];
        }

        if (below.Length == 0)
        {
            if (ValueOf(section) is { } text)
            {
                HoconTree.Set(_root, path, HoconTree.Text(text, OriginOf(section.Path)));
            }
        }
        else if (isList)
        {
            HoconTree.Set(_root, path, ListOf(below));
        }
        else
        {
            foreach (var one in below)
            {
                Add(one, path.Add(NameOf(one.Key, path)));
            }
        }
    }

    private HoconValue ListOf(IConfigurationSection[] entries)
    {
        var list = new PlacedList(OriginOf(entries[0].Path));
        foreach (var entry in entries.OrderBy(entry => int.Parse(entry.Key, CultureInfo.InvariantCulture)))
        {
            list.Add(HoconTree.Text(ValueOf(entry) ?? string.Empty, OriginOf(entry.Path)));
        }

        var value = new HoconValue();
        value.AppendValue(list);
        return value;
    }

    private static string NameOf(string key, ImmutableArray<string> section) =>
        section is ["mesh", "services" or "upstreams"] ? key.ToLowerInvariant() // as all of their names are
        : HasChosenNames(section) ? key
        : Words.Value.GetValueOrDefault(WithoutHyphens(key), key);

    /// <summary>Whether the deployment chooses the names in a section.</summary>
    private static bool HasChosenNames(ImmutableArray<string> section) => section
        is ["mesh", "services" or "upstreams"]
        or ["mesh", "access", "tokens"]
        or ["mesh", "upstreams", _, "instances"]
        or ["mesh", "upstreams", _, "instances", _, "metadata"];

    private static string WithoutHyphens(string word) => word.Replace("-", string.Empty, StringComparison.Ordinal);

    /// <summary>
    /// Returns the place of the highest source that has a value for a key, 0 for the highest of all; null if none has. An empty variable changes
    /// nothing.
    /// </summary>
    private int? RankOf(string key)
    {
        for (var rank = 0; rank < _providers.Length; rank++)
        {
            if (_providers[rank].TryGet(key, out var value) && !(value is "" && _providers[rank] is EnvironmentVariablesConfigurationProvider))
            {
                return rank;
            }
        }

        return null;
    }

    private string? ValueOf(IConfigurationSection section) =>
        section.Value is not "" || _providers.IsEmpty ? section.Value
        : RankOf(section.Path) is { } rank && _providers[rank].TryGet(section.Path, out var value) ? value
        : null;

    private bool IsOnlyAnEmptyVariable(IConfigurationSection section) => section.Value is "" && ValueOf(section) is null && !section.GetChildren().Any();

    private string OriginOf(string key) => (RankOf(key) is { } rank ? _providers[rank] : null) switch
    {
        FileConfigurationProvider { Source.Path: { } file } => $"{file}, {key}",
        EnvironmentVariablesConfigurationProvider => $"variable {VariableOf(key)}",
        CommandLineConfigurationProvider => $"command line, {key}",
        _ => $"configuration key {key}",
    };

    /// <summary>Returns the variable that a key comes from; it may have a prefix, such as <c>DOTNET_</c>.</summary>
    private string VariableOf(string key)
    {
        var name = key.Replace(ConfigurationPath.KeyDelimiter, "__", StringComparison.Ordinal);
        return _variables.Where(variable => variable.EndsWith(name, StringComparison.OrdinalIgnoreCase)).MinBy(variable => variable.Length) ?? name;
    }
}
