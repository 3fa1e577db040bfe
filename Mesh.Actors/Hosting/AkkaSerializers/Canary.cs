using System.Runtime.Serialization;

namespace Mesh.Serialization;

/// <summary>
/// A harmless type that records whether it was instantiated. At startup, Mesh uses this type to detect serializers that create any type
/// that a message names.
/// </summary>
internal sealed class Canary
{
    [ThreadStatic]
    private static bool _built;

    /// <summary>Records the instantiation. Most serializers call this constructor.</summary>
    public Canary() => _built = true;

    /// <summary>Records the instantiation. Akka.NET calls this constructor for exceptions.</summary>
    public Canary(SerializationInfo info, StreamingContext context)
    {
        _ = (info, context);
        _built = true;
    }

    /// <summary>The type's name, in the form that messages use.</summary>
    internal static string Name { get; } = $"{typeof(Canary).FullName}, {typeof(Canary).Assembly.GetName().Name}";

    /// <summary>Whether the action constructs one on this thread.</summary>
    internal static bool IsBuiltBy(Action action)
    {
        _built = false;
        action();
        return _built;
    }
}
