using System.Collections.Immutable;
using Akka.Actor.Setup;

namespace Mesh.Primitives;

/// <summary>The parts that other packages add to a node, such as features and commands. The node finds a part by its type. Thread-safe.</summary>
/// <remarks>
/// These parts cannot be services, because an application maps the gateway after its container has been built. The list is a
/// <see cref="Setup"/>, so that serializers can read it. A feature must be added before the node starts.
/// </remarks>
internal sealed class NodeModules : Setup
{
    private ImmutableList<object> _parts = [];

    public void Add(params object[] parts) => ImmutableInterlocked.Update(ref _parts, known => known.AddRange(parts));

    /// <summary>Returns the parts of a type that have been added so far.</summary>
    public IEnumerable<T> GetAll<T>() => Volatile.Read(ref _parts).OfType<T>();

    /// <summary>Returns the first part of a type, or null if there is none.</summary>
    public T? Find<T>()
        where T : class => GetAll<T>().FirstOrDefault();
}
