using System.Runtime.ExceptionServices;
using Mesh.Contracts;
using Mesh.Primitives;
using Microsoft.Extensions.DependencyInjection;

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

    private readonly IServiceScopeFactory? _scopes =
        service.ProvidedParameters.IsEmpty ? null : provider.GetRequiredService<IServiceScopeFactory>();

    /// <summary>Whether a request without a key can't be handled.</summary>
    public bool NeedsKey { get; } = service.RequestParameters.Contains(typeof(MeshKey));

    /// <summary>Whether something is to be disposed of after a request.</summary>
    public bool NeedDisposal => _isDisposable || _scopes is not null;

    /// <summary>Creates the object for a request, if nothing needs disposal.</summary>
    public object Create(in Request request, RequestState? state) => _create(provider, ArgumentsOf(request, state, outlivesRequest: false));

    /// <summary>Creates the object for a request.</summary>
    /// <param name="request">The request.</param>
    /// <param name="state">The state of its key; null for a service without state.</param>
    /// <param name="outlivesRequest">Whether the object goes on after the request's deadline.</param>
    public ValueTask<ServiceInstance> CreateAsync(in Request request, RequestState? state, bool outlivesRequest = false)
    {
        var arguments = ArgumentsOf(request, state, outlivesRequest);
        if (_scopes is null)
        {
            return new(new ServiceInstance(_create(provider, arguments), _isDisposable, Scope: null));
        }

        var scope = _scopes.CreateAsyncScope();
        try
        {
            if (request.Key is { } key)
            {
                scope.ServiceProvider.GetRequiredService<RequestScope>().Key = new MeshKey(key);
            }

            return new(new ServiceInstance(_create(scope.ServiceProvider, arguments), _isDisposable, scope));
        }
        catch (Exception fault)
        {
            return FailAsync(scope, fault);
        }
    }

    /// <summary>What the constructor takes from the request.</summary>
    private object?[] ArgumentsOf(in Request request, RequestState? state, bool outlivesRequest)
    {
        var arguments = service.RequestParameters.IsEmpty ? [] : new object?[service.RequestParameters.Length];
        for (var i = 0; i < arguments.Length; i++)
        {
            var type = service.RequestParameters[i];
            arguments[i] = type == typeof(MeshKey) ? new MeshKey(request.Key!)
                : type == typeof(IMesh)
                    ? outlivesRequest ? client : new RequestMesh(client, clock.Monotonic() + request.TimeLeft, CallerOf(request))
                : state!.Of(type);
        }

        return arguments;
    }

    private CallingRequest? CallerOf(in Request request) =>
        request is { IsStored: true, AttemptsId: { } id } ? new CallingRequest(request, id, clock.GetTimestamp()) : null;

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

    /// <summary>
    /// Creates everything that the constructor takes from the service provider, to find what is missing before there are requests.
    /// </summary>
    public async Task TryDependenciesAsync()
    {
        if (_scopes is null)
        {
            return;
        }

        var scope = _scopes.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            scope.ServiceProvider.GetRequiredService<RequestScope>().Key = new MeshKey("start");
            foreach (var parameter in service.ProvidedParameters.Where(one => !one.HasDefaultValue))
            {
                var key = parameter.GetCustomAttributes(typeof(FromKeyedServicesAttribute), inherit: false)
                    .OfType<FromKeyedServicesAttribute>().FirstOrDefault();
                _ = key is null
                    ? scope.ServiceProvider.GetRequiredService(parameter.ParameterType)
                    : scope.ServiceProvider.GetRequiredKeyedService(parameter.ParameterType, key.Key);
            }
        }
    }
}
