using System.ComponentModel;
using System.Runtime.Serialization;

namespace Mesh.Serialization;

/// <summary>A type like those that do harm when they are constructed: it records that it was.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Canary
{
    [ThreadStatic]
    private static bool _built;

    /// <summary>The constructor that most serializers call.</summary>
    public Canary() => _built = true;

    /// <summary>The constructor that Akka calls for exceptions.</summary>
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
