using System.Reflection;
using Akka.Actor;
using Akka.Remote;

namespace Mesh.Hosting;

/// <summary>Lets the garbage collector free a node after its host is disposed of. Tests start many nodes in one process.</summary>
/// <remarks>
/// Akka.Remote caches resolved actors in a <see cref="ThreadLocal{T}"/> that it never disposes of. Each thread that has used the cache would
/// keep the whole actor system alive, together with the host's services.
/// </remarks>
internal sealed class ResolveCacheRelease : IDisposable
{
    private static readonly FieldInfo? Cache = typeof(RemoteActorRefProvider).Assembly
        .GetType("Akka.Remote.Serialization.ActorRefResolveThreadLocalCache")
        ?.GetField("_current", BindingFlags.Instance | BindingFlags.NonPublic);

    public ActorSystem? System { get; set; }

    public void Dispose() => _ = System?.WhenTerminated.ContinueWith(_ => Release(), TaskScheduler.Default);

    /// <summary>Disposes of the cache. The actor system cannot resolve a path afterward.</summary>
    public void Release()
    {
        if (Cache is not null && System is not null && System.TryGetExtension(Cache.DeclaringType, out var extension))
        {
            (Cache.GetValue(extension) as IDisposable)?.Dispose();
        }
    }
}
