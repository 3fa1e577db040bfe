using System.Collections.Immutable;
using System.Text.Json;
using Akka.Configuration;
using Mesh.Primitives;

namespace Mesh.Upstreams;

/// <summary>
/// Reads the upstream changes sent to the gateway's API: JSON with the keys of the configuration, validated by the same rules. A
/// change is valid as a whole, or rejected with all its faults. Pure.
/// </summary>
/// <param name="settings">The deployment's configuration, which supplies everything that a change leaves out.</param>
internal sealed class ChangeReader(Config settings)
{
    private const int MaxDepth = 6;

    private static readonly JsonDocumentOptions Strict = new() { MaxDepth = MaxDepth, AllowDuplicateProperties = false };

    /// <summary>Reads the settings of an upstream, with or without instances.</summary>
    /// <returns>The changes to make, or the faults found.</returns>
    public (ImmutableArray<UpstreamChange> Changes, ImmutableArray<string> Faults) ReadUpstream(
        string service, ReadOnlyMemory<byte> json, UpstreamView view)
    {
        var (reader, faults) = Reader(service, $"{UpstreamReader.Upstreams}.{service}", json);
        if (reader is null)
        {
            return ([], faults);
        }

        var definition = UpstreamReader.ReadDefinition(reader, service);
        var instances = UpstreamReader.ReadInstances(reader, service);
        foreach (var other in view.ByName.Values.Where(other => other.Definition.Name != service))
        {
            foreach (var host in definition.AllHosts.Intersect(other.Definition.AllHosts, HostName.Comparer))
            {
                reader.Fault($"The host {host} already belongs to the upstream {other.Definition.Name}; each host name must belong to only "
                    + "one upstream.");
            }
        }

        var entry = new SettingsEntry(service, UpstreamReader.ReadSettings(reader, service));
        return reader.Faults is { IsEmpty: false } unfit
            ? ([], unfit)
            : ([
                new UpstreamChange(EntryKey.Settings(service), entry),
                .. instances.Select(instance => new UpstreamChange(EntryKey.Instance(instance), new InstanceEntry(instance, 0))),
            ], []);
    }

    /// <summary>Reads one instance of an upstream.</summary>
    /// <param name="service">The upstream.</param>
    /// <param name="id">The instance.</param>
    /// <param name="json">The instance's settings.</param>
    /// <param name="view">The upstreams known so far.</param>
    /// <param name="replaces">Whether the instance may replace another server that has this id.</param>
    /// <param name="heartbeat">A number that differs on each call.</param>
    /// <returns>The change to make, or the faults found.</returns>
    public (UpstreamChange? Change, ImmutableArray<string> Faults) ReadInstance(
        string service, string id, ReadOnlyMemory<byte> json, UpstreamView view, bool replaces, long heartbeat)
    {
        if (!InstanceValidator.IsId(id))
        {
            return (null, [$"The instance ID is {Setting.Show(id)}; it must be {InstanceValidator.WantedId}."]);
        }

        var part = id.Contains('.') ? $"\"{id}\"" : id;
        var (reader, faults) = Reader(service, $"{UpstreamReader.Upstreams}.{service}.instances.{part}", json);
        if (reader is null)
        {
            return (null, faults);
        }

        var instance = UpstreamReader.ReadInstance(reader, service, id);
        var others = view.Find(service)?.Instances.Select(placed => placed.Instance) ?? [];
        foreach (var other in others.Where(other => instance is not null && other.Id != id && other.Address == instance.Address))
        {
            reader.Fault(
                $"The address {other.Address} already belongs to the instance {other.Id}; each address must be registered only once.");
        }

        foreach (var other in others
            .Where(other => !replaces && instance is not null && other.Id == id && other.Address != instance.Address))
        {
            reader.Fault($"The instance ID {id} is already registered with the address {other.Address}. "
                + "Use another ID, or add ?replace=true to the request.");
        }

        return reader.Faults is { IsEmpty: false } unfit
            ? (null, unfit)
            : (new UpstreamChange(EntryKey.Instance(service, id), new InstanceEntry(instance!, heartbeat)) { Replaces = replaces }, []);
    }

    private (SettingsReader? Reader, ImmutableArray<string> Faults) Reader(string service, string section, ReadOnlyMemory<byte> json)
    {
        if (!InstanceValidator.IsName(service))
        {
            return (null, [$"The upstream name is {Setting.Show(service)}; it must be {InstanceValidator.WantedName}."]);
        }

        try
        {
            using var document = JsonDocument.Parse(json, Strict);
            if (document.RootElement.ValueKind != JsonValueKind.Object)
            {
                return (null, [$"The request body is JSON of kind {document.RootElement.ValueKind}; it must be an object."]);
            }

            var lines = new List<string>();
            var faults = ImmutableArray.CreateBuilder<string>();
            Flatten(document.RootElement, section, lines, faults);
            if (faults.Count > 0)
            {
                return (null, faults.ToImmutable());
            }

            var reader = new SettingsReader(ConfigurationFactory.ParseString(string.Join('\n', lines)), settings);
            foreach (var fault in ConfigKeyChecker.Faults(reader))
            {
                reader.Fault(fault);
            }

            return (reader, []);
        }
        catch (JsonException fault)
        {
            return (null, [$"The request body is not valid JSON: {Setting.Printable(fault.Message.TrimEnd('.'))}."]);
        }
        catch (InvalidOperationException)
        {
            return (null, ["The request body is not valid JSON: a string is not valid Unicode."]);
        }
    }

    /// <summary>Writes one line of HOCON for each value. An empty object still declares its section.</summary>
    private static void Flatten(JsonElement element, string path, List<string> lines, ImmutableArray<string>.Builder faults)
    {
        var isEmpty = true;
        foreach (var property in element.EnumerateObject())
        {
            isEmpty = false;
            if (property.Name.Length == 0 || property.Name.Any(letter => letter is '"' or '\\' || char.IsControl(letter)))
            {
                faults.Add($"{path} has the invalid key {Setting.Show(property.Name)}; a key must not be empty, or contain quotes, "
                    + "backslashes or control characters.");
                continue;
            }

            var at = $"{path}.{(property.Name.Contains('.') ? $"\"{property.Name}\"" : property.Name)}";
            var value = property.Value;
            switch (value.ValueKind)
            {
                case JsonValueKind.Object:
                    Flatten(value, at, lines, faults);
                    break;
                case JsonValueKind.Array when value.EnumerateArray().All(entry => entry.ValueKind == JsonValueKind.String):
                    lines.Add(
                        $"{SettingsTree.QuotedPath(at)} = "
                        + $"[{string.Join(", ", value.EnumerateArray().Select(entry => SettingsTree.Quote(entry.GetString()!)))}]");
                    break;
                case JsonValueKind.String or JsonValueKind.Number:
                    lines.Add($"{SettingsTree.QuotedPath(at)} = {SettingsTree.Quote(value.ToString())}");
                    break;
                case JsonValueKind.True or JsonValueKind.False:
                    lines.Add($"{SettingsTree.QuotedPath(at)} = {(value.GetBoolean() ? "on" : "off")}");
                    break;
                default:
                    faults.Add($"{at} is {value.ValueKind}; it must be a string, a number, true, false, an array of strings or an object.");
                    break;
            }
        }

        if (isEmpty)
        {
            lines.Add($"{SettingsTree.QuotedPath(path)} {{}}");
        }
    }
}
