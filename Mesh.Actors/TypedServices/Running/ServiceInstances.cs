using System.Runtime.ExceptionServices;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.TypedServices;

/// <summary>Creates the object that handles a request.</summary>
/// <param name="service">Its class.</param>
/// <param name="provider">Supplies what does not come from the request.</param>
/// <param name="client">Sends the calls of the service.</param>
/// <param name="clock">The clock of the deadlines.</param>
internal sealed class ServiceInstances(ServiceClass service, IServiceProvider provider, TypedClient client, TimeProvider clock)
{
    private readonly ObjectFactory _create = service.Fake is { } fake
        ? (_, _) => fake
        : ActivatorUtilities.CreateFactory(service.Type, [.. service.RequestParameters]);

    private readonly bool _isDisposable =
        service.Fake is null && (service.Type.IsAssignableTo(typeof(IDisposable)) || service.Type.IsAssignableTo(typeof(IAsyncDisposable)));

    // Both may change at startup, before the first request.
    private IServiceScopeFactory? _scopes = service.ProvidedParameters.IsEmpty ? null : provider.GetRequiredService<IServiceScopeFactory>();
    private Type? _registeredType;

    /// <summary>Whether a request without a key can't be handled.</summary>
    public bool NeedsKey { get; } = service.RequestTypes.Any(RequestParameter.IdentifiesKey);

    /// <summary>The node's filters and context types.</summary>
    public CallPipeline Pipeline => client.Pipeline;

    /// <summary>The node's root provider.</summary>
    public IServiceProvider Provider => provider;

    /// <summary>Opens the logging scope of each request; null only in tests.</summary>
    public ILogger? Log { get; init; }

    /// <summary>Whether something is to be disposed of after a request.</summary>
    public bool NeedDisposal => _isDisposable || _scopes is not null;

    /// <summary>Resolves the objects from the container instead of calling their constructor. Call it before the first request.</summary>
    /// <param name="registeredType">The class or the contract.</param>
    public void UseRegistration(Type registeredType) =>
        (_registeredType, _scopes) = (registeredType, provider.GetRequiredService<IServiceScopeFactory>());

    /// <summary>
    /// A class that takes nothing from the container has no logger, so its requests do not pay for a scope. Call this only from an async
    /// method, which keeps the scope out of its caller's execution context.
    /// </summary>
    public IDisposable? BeginLogScope(string method, string? key) =>
        _scopes is null ? null : Log?.BeginScope(new RequestLogScope(service.Contract.Name, key, method));

    /// <summary>Creates the object for a request, if nothing needs disposal.</summary>
    public object Create(in Request request, RequestState? state) =>
        _create(provider, CreateArguments(request.Key, state, service.MakesCalls ? CreateMesh(request) : null));

    /// <summary>Creates the object for a request.</summary>
    /// <param name="request">The request.</param>
    /// <param name="state">The state of its key; null for a service without state.</param>
    /// <param name="outlivesRequest">Whether the object goes on after the request's deadline.</param>
    public ValueTask<ServiceInstance> CreateAsync(in Request request, RequestState? state, bool outlivesRequest = false)
    {
        var mesh = outlivesRequest ? null : CreateMesh(request);
        if (outlivesRequest && service.HasCollections)
        {
            GetCollections(state).Committed.FollowCommits();
        }

        if (_scopes is null)
        {
            return new(new ServiceInstance(_create(provider, CreateArguments(request.Key, state, mesh)), _isDisposable, Scope: null));
        }

        var scope = _scopes.CreateAsyncScope();
        var scoped = new ScopedRequest(service, request.Key, state, mesh);
        try
        {
            var services = scope.ServiceProvider;
            services.GetRequiredService<RequestScope>().Request = scoped;
            var instance = _registeredType is null
                ? new ServiceInstance(_create(services, CreateArguments(request.Key, state, mesh)), _isDisposable, scope)
                : new ServiceInstance(services.GetRequiredService(_registeredType), IsDisposable: false, scope); // the container owns it
            return new(instance with { Request = scoped });
        }
        catch (Exception fault)
        {
            scoped.End();
            return FailAsync(scope, fault);
        }
    }

    private static RequestCollections GetCollections(RequestState? state) => (RequestCollections)state!.Of(typeof(RequestCollections));

    /// <summary>What the constructor takes from the request.</summary>
    private object?[] CreateArguments(string? key, RequestState? state, IMesh? mesh)
    {
        var arguments = service.RequestParameters.IsEmpty ? [] : new object?[service.RequestParameters.Length];
        for (int i = 0, collection = 0; i < arguments.Length; i++)
        {
            var type = service.RequestParameters[i];
            if (collection < service.Collections.Length && service.Collections[collection].Type == type)
            {
                arguments[i] = service.Collections[collection++].Create(GetCollections(state));
                continue;
            }

            arguments[i] = type == typeof(IMesh) ? mesh ?? client : service.FindKeyParameter(type, key!) ?? state!.Of(type);
        }

        return arguments;
    }

    private RequestMesh CreateMesh(in Request request) => new(client, clock.Monotonic() + request.TimeLeft, CallerOf(request));

    private CallingRequest? CallerOf(in Request request) =>
        request is { IsStored: true, AttemptsId: { } id }
            ? new CallingRequest(request.Service, request.Key, request.MayHaveRun, id, clock.GetTimestamp())
            : null;

    /// <summary>Disposes of what was created for a constructor that threw, and throws its exception again.</summary>
    private static async ValueTask<ServiceInstance> FailAsync(AsyncServiceScope scope, Exception fault)
    {
        try
        {
            await scope.DisposeAsync().ConfigureAwait(false);
        }
        catch (Exception)
        {
            // The constructor's exception is the cause, and the one that helps.
        }

        ExceptionDispatchInfo.Throw(fault);
        return default;
    }
}
