using Akka.Actor;

namespace Mesh.Services;

/// <summary>Creates the request handlers of a service's keys.</summary>
internal interface IKeyHandlerFactory
{
    /// <summary>Creates the handler of a key that is activated on this node.</summary>
    /// <param name="activation">The key.</param>
    /// <param name="served">Says later whether the key is still served here.</param>
    /// <param name="parent">The parent of the service's actors.</param>
    IKeyHandler Create(Activation activation, ServedKey served, IUntypedActorContext parent);

    /// <summary>Creates the reader of the service's rows; null if only the keys' owners answer reads.</summary>
    IRowReader? CreateRowReader() => null;
}
