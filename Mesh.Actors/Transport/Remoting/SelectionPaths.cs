using System.Buffers;
using Akka.Actor;
using Akka.Remote;

namespace Mesh.Transport;

/// <summary>Decides which actors other nodes may look up by path.</summary>
/// <remarks>
/// Akka.Remote looks for the exact path in a set. To trust all paths of an application, this comparer makes them equal to one entry.
/// </remarks>
internal sealed class SelectionPaths : IEqualityComparer<string>
{
    private const string AnyApplicationPath = "/user/application";

    /// <summary>The sender decides whether a name is a pattern. Akka.NET turns a pattern into a regular expression that ignores case.</summary>
    private static readonly SearchValues<char> Special = SearchValues.Create(@"*?#[](){}|+^\");

    /// <summary>Lets other nodes select the application's actors, and those of Cluster Sharding and Cluster Singleton.</summary>
    public static void TrustApplication(ActorSystem system)
    {
        var settings = FindSettings(system)!;
        settings.TrustedSelectionPaths = new([.. settings.TrustedSelectionPaths, AnyApplicationPath], new SelectionPaths());
    }

    /// <summary>Whether Akka.Remote drops a selection because of its path.</summary>
    public static bool IsDropped(ActorSystem system, string path) =>
        FindSettings(system) is { UntrustedMode: true } settings && !settings.TrustedSelectionPaths.Contains(path);

    /// <summary>Whether a path can match only the application's actors and routes. A wildcard or a step upward could also reach Mesh's actors.</summary>
    public static bool BelongsToApplication(string path) => path.Split('/') switch
    {
        var parts when parts.Contains("..") => false,
        ["", "user", "mesh", "routes", _] => true,
        ["", "user", var top, ..] => top != "" && !top.Equals("mesh", StringComparison.OrdinalIgnoreCase) && !top.AsSpan().ContainsAny(Special),
        ["", "system", "sharding", ..] => true,
        ["", "system", var top, ..] => top.StartsWith("singletonManager", StringComparison.Ordinal),
        _ => false,
    };

    public bool Equals(string? x, string? y) => x is not null && y is not null && Simplify(x) == Simplify(y);

    public int GetHashCode(string obj) => Simplify(obj).GetHashCode(StringComparison.Ordinal);

    private static string Simplify(string path) => BelongsToApplication(path) ? AnyApplicationPath : path;

    private static RemoteSettings? FindSettings(ActorSystem system) => (((ExtendedActorSystem)system).Provider as IRemoteActorRefProvider)?.RemoteSettings;
}
