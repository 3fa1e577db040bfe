using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Connects a dependency injection scope to the request that it was created for. Empty in any other scope.</summary>
internal sealed class RequestScope
{
    public IRequestServices? Request { get; set; }

    /// <summary>Returns the request's <see cref="MeshKey"/>, <see cref="IState{T}"/> or similar.</summary>
    /// <exception cref="InvalidOperationException">The scope does not belong to a request that has such an object.</exception>
    public object Resolve(Type type) => Request?.Find(type) ?? throw new InvalidOperationException(
        $"{TypeNames.Of(type)} is available only in the scope of a request to a typed service. Use the class that needs it only as a "
        + "scoped or transient dependency of such a service.");
}

/// <summary>Supplies the objects that belong to one request.</summary>
internal interface IRequestServices
{
    /// <summary>Whether the service was set up for this state, or for messages, reminders or events.</summary>
    bool Declares(Type type);

    /// <summary>Returns the request's object of a type; null if the request has none.</summary>
    /// <exception cref="InvalidOperationException">The service was not set up for that type.</exception>
    object? Find(Type type);
}
