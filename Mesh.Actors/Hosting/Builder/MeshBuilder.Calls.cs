using Mesh.Hosting;

namespace Mesh;

/// <content>Request context, filters and authorization.</content>
public sealed partial class MeshBuilder
{
    internal CallRegistrations Calls { get; private set; } = new();

    /// <summary>
    /// Registers a type that calls can carry in their request context, and its <see cref="IMeshContext{T}"/>. The context travels with
    /// nested calls, messages, reminders, timers and events.
    /// </summary>
    /// <remarks>Register the type on all nodes before any code sets a value.</remarks>
    /// <typeparam name="T">The type. It must survive a round trip through JSON. A whole context can have 4 KiB, compressed.</typeparam>
    /// <exception cref="ArgumentException">The type or its name has already been added.</exception>
    public MeshBuilder AddContext<T>()
        where T : class => AddContext<T>(static _ => { });

    /// <inheritdoc cref="AddContext{T}()"/>
    /// <param name="configure">Sets the name of the value, and whether it identifies the caller.</param>
    public MeshBuilder AddContext<T>(Action<MeshContextOptions> configure)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(configure);
        var options = new MeshContextOptions();
        configure(options);
        Calls.Contexts.Add<T>(options);
        _read = null;
        return this;
    }

    /// <summary>
    /// Adds a filter for the calls that this node's typed services receive, and for the HTTP listeners of this node's gateway. Filters run
    /// in the order in which they are added. To also check what services send, publish and subscribe to, implement
    /// <see cref="IMeshSendFilter"/>.
    /// </summary>
    /// <typeparam name="TFilter">The filter. Mesh creates one instance, whose constructor can take singleton services.</typeparam>
    public MeshBuilder AddFilter<TFilter>()
        where TFilter : class, IMeshFilter
    {
        Calls.Incoming.Add(CallRegistrations.CreateFactory<TFilter>());
        return this;
    }

    /// <summary>Adds a filter for the calls and streams that code on this node starts through <see cref="IMesh"/>.</summary>
    /// <typeparam name="TFilter">The filter. Mesh creates one instance, whose constructor can take singleton services.</typeparam>
    public MeshBuilder AddOutgoingFilter<TFilter>()
        where TFilter : class, IMeshFilter
    {
        Calls.Outgoing.Add(CallRegistrations.CreateFactory<TFilter>());
        return this;
    }

    /// <summary>Sets the options of authorization. Mesh enforces <c>[Authorize]</c> with or without this call.</summary>
    /// <remarks>
    /// Mesh checks the <c>[Authorize]</c> attributes of service classes, their methods, contract methods and event types against the
    /// <see cref="MeshUser"/> of each call, stream, query and HTTP listener. The check runs before all other filters.
    /// Attributes that implement <c>IAuthorizationRequirementData</c> are enforced too. To protect a whole service, put
    /// <c>[Authorize]</c> on the service class, because C# does not allow it on an interface.
    /// </remarks>
    public MeshBuilder AddAuthorization() => AddAuthorization(static _ => { });

    /// <inheritdoc cref="AddAuthorization()"/>
    /// <param name="configure">Sets whether the calls of operators, and sends without a user, are checked.</param>
    public MeshBuilder AddAuthorization(Action<MeshAuthorizationOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        configure(Calls.Authorization);
        return this;
    }
}
