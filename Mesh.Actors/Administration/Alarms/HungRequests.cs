using Mesh.Services;

namespace Mesh.Administration;

/// <summary>Raises an alarm for each service with requests that ignore their deadline while others wait for their keys.</summary>
internal static class HungRequests
{
    private const int MostNamed = 3;

    private static readonly TimeSpan After = TimeSpan.FromSeconds(5);

    public static IEnumerable<Alarm> AlarmsOf(string node, IEnumerable<ServiceHost> hosts) => hosts
        .OfType<KeyedHost>()
        .Select(host => (host.Definition.Name, Keys: host.KeysHungFor(After)))
        .Where(one => one.Keys.Count > 0)
        .OrderBy(one => one.Name, StringComparer.Ordinal)
        .Select(one => new Alarm("requests-hang", one.Name, [node], TextOf(node, one.Name, one.Keys)));

    private static string TextOf(string node, string service, IReadOnlyList<string> keys)
    {
        var named = string.Join(", ", keys.Take(MostNamed).Select(key => $"'{key}'")) + (keys.Count > MostNamed ? $" and {keys.Count - MostNamed} more" : "");
        return $"Hung requests on {node}: requests for {named} of the service {service} ignore their deadline and block other requests for "
            + "the same key. Restart the node to end them.";
    }
}
