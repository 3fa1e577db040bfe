using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.Keys;

/// <summary>Creates the object that handles a request.</summary>
/// <param name="service">The service's class.</param>
/// <param name="provider">Supplies what does not come from the request.</param>
/// <param name="client">Sends the calls of the service.</param>
/// <param name="clock">The clock of the deadlines.</param>
/// <param name="log">Opens the logging scope of each request.</param>
internal sealed class ServiceInstances(ServiceClass service, IServiceProvider provider, TypedClient client, TimeProvider clock, ILogger log)
{
    private readonly ObjectFactory _create = service.Fake is { } fake
        ? (_, _) => fake
        : ActivatorUtilities.CreateFactory(service.Type, [.. service.RequestParameters.Select(parameter => parameter.ParameterType)]);

    // Keyed services are passed as arguments too, because ActivatorUtilities assigns arguments to parameters by their type alone.
    private readonly (ParameterFactory? Create, object? ServiceKey)[] _parameters =
    [
        .. service.RequestParameters.Select(parameter => (
            service.Features.Provides(parameter) ? service.Bind(parameter.ParameterType, parameter, provider) : null,
            KeyFeatures.FindServiceKey(parameter))),
    ];

    private readonly ConcurrentDictionary<Type, ParameterFactory> _containerFactories = new();
    private readonly bool _needsUnitOfWork = service.Has(ServiceNeeds.UnitOfWork);
    private readonly bool _sharesScope = service.Has(ServiceNeeds.Scope);

    private readonly bool _isDisposable =
        service.Fake is null && (service.Type.IsAssignableTo(typeof(IDisposable)) || service.Type.IsAssignableTo(typeof(IAsyncDisposable)));

    // Both may change at startup, before the first request.
    private IServiceScopeFactory? _scopes =
        service.ProvidedParameters.IsEmpty && !service.Has(ServiceNeeds.Scope) ? null : provider.GetRequiredService<IServiceScopeFactory>();

    private Type? _registeredType;

    public ServiceClass Class => service;

    /// <summary>The node's filters and context types.</summary>
    public CallPipeline Pipeline => client.Pipeline;

    /// <summary>The node's root provider.</summary>
    public IServiceProvider Provider => provider;

    /// <summary>See <see cref="UseRegistration"/>.</summary>
    public bool UsesRegistration => _registeredType is not null;

    /// <summary>Whether the object or its scope must be disposed of after a request.</summary>
    public bool NeedsDisposal => _isDisposable || _scopes is not null;

    /// <summary>Resolves the objects from the container instead of calling their constructor. Call it before the first request.</summary>
    /// <param name="registeredType">The class or the contract.</param>
    public void UseRegistration(Type registeredType) =>
        (_registeredType, _scopes) = (registeredType, provider.GetRequiredService<IServiceScopeFactory>());

    /// <summary>
    /// Opens the logging scope of a request. A class that takes nothing from the container has no logger, so its requests get no scope.
    /// Call this only from an async method, which keeps the scope out of its caller's execution context.
    /// </summary>
    public IDisposable? BeginLogScope(string method, string? key) =>
        _scopes is null ? null : log.BeginScope(new RequestLogScope(service.Contract.Name, key, method));

    /// <summary>Whether a call can change more than the state of its key.</summary>
    public bool NeedsUnitOfWork(KeyState? state) => state is not null && (_needsUnitOfWork || state.HasMoreThanState);

    /// <summary>Returns the object that collects the changes of a call; null for a service without state.</summary>
    public CallChanges? BeginChanges(in Request request, CallTarget target, bool isReadOnly) => NeedsUnitOfWork(target.State)
        ? new UnitOfWork(service.Features, service.Contract, request, target, isReadOnly)
        : target.State?.Begin(isReadOnly);

    /// <summary>Returns the factory for a type that a dependency resolves from the request's scope.</summary>
    /// <exception cref="InvalidOperationException">The service was not set up for that type.</exception>
    public ParameterFactory GetContainerFactory(Type type)
    {
        if (!_containerFactories.TryGetValue(type, out var factory))
        {
            service.ThrowIfUndeclared(type);
            _containerFactories[type] = factory = service.Bind(type, parameter: null, provider);
        }

        return factory;
    }

    /// <summary>Creates the object for a request, if nothing needs disposal.</summary>
    public object Create(in Request request, CallChanges? changes) =>
        _create(
            provider, CreateArguments(new(request, changes, service.MakesCalls ? CreateMesh(request) : client, isStream: false)));

    /// <summary>Creates the object for a request.</summary>
    /// <param name="request">The request.</param>
    /// <param name="changes">The result of <see cref="BeginChanges"/>.</param>
    /// <param name="outlivesRequest">Whether the object is for a stream, which continues after the request's deadline.</param>
    public ValueTask<ServiceInstance> CreateAsync(in Request request, CallChanges? changes, bool outlivesRequest = false)
    {
        var mesh = outlivesRequest || (_scopes is null && !service.MakesCalls) ? null : CreateMesh(request);
        var call = new MethodContext(request, changes, mesh ?? (IMesh)client, isStream: outlivesRequest);
        if (_scopes is null)
        {
            return new(new ServiceInstance(_create(provider, CreateArguments(call)), _isDisposable, Scope: null));
        }

        var scope = _scopes.CreateAsyncScope();
        var scoped = new ScopedRequest(this, call, mesh);
        if (_sharesScope)
        {
            scoped.SharedScope = call.Work.Scope = new(scope, scoped.End);
        }

        try
        {
            var services = scope.ServiceProvider;
            RunningCall.Own?.Scope = services;
            services.GetRequiredService<RequestScope>().Request = scoped;
            var instance = _registeredType is null
                ? new ServiceInstance(_create(services, CreateArguments(call, services)), _isDisposable, scope)
                : new ServiceInstance(services.GetRequiredService(_registeredType), IsDisposable: false, scope); // the container owns it
            return new(instance with { Request = scoped });
        }
        catch (Exception exception)
        {
            scoped.End();
            return FailAsync(scope, exception);
        }
    }

    /// <summary>Creates the constructor arguments that belong to the request.</summary>
    private object?[] CreateArguments(in MethodContext call, IServiceProvider? scope = null)
    {
        var arguments = _parameters.Length == 0 ? [] : new object?[_parameters.Length];
        for (var i = 0; i < arguments.Length; i++)
        {
            var (create, serviceKey) = _parameters[i];
            arguments[i] = create is null ? scope!.GetKeyedService(service.RequestParameters[i].ParameterType, serviceKey) : create(call);
        }

        return arguments;
    }

    private RequestMesh CreateMesh(in Request request) => new(client, clock.Monotonic() + request.TimeLeft, GetCaller(request));

    private CallingRequest? GetCaller(in Request request) =>
        request is { IsStored: true, AttemptsId: { } id }
            ? new CallingRequest(request.Service, request.Key, request.MayHaveRun, id, clock.GetTimestamp())
            : null;

    /// <summary>Disposes of what was created for a constructor that threw, and throws its exception again.</summary>
    private static async ValueTask<ServiceInstance> FailAsync(AsyncServiceScope scope, Exception exception)
    {
        try
        {
            await scope.DisposeAsync().ConfigureAwait(false);
        }
        catch (Exception)
        {
            // Ignored, so that it does not hide the constructor's exception.
        }

        ExceptionDispatchInfo.Throw(exception);
        return default;
    }
}
