using Mesh.Telemetry;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Keys;

/// <summary>The live objects of one active key, by type. Thread-safe.</summary>
internal sealed class LiveObjects(TypedService service, string key, ThrottledLog log) : IRequestServices
{
    private readonly Dictionary<Type, ServiceInstance> _objects = []; // also the lock

    /// <summary>Completes when all objects that were dropped have been disposed of. Never fails.</summary>
    public Task Disposal { get; private set; } = Task.CompletedTask;

    public T? Find<T>()
        where T : class
    {
        lock (_objects)
        {
            return (T?)_objects.GetValueOrDefault(typeof(T)).Service;
        }
    }

    /// <summary>Creates an object in a scope that lives as long as the object.</summary>
    public T Create<T>()
        where T : class
    {
        var scope = service.Provider.CreateAsyncScope();
        try
        {
            if (scope.ServiceProvider.GetService<RequestScope>() is { } requestScope)
            {
                requestScope.Request = this;
            }

            var registered = scope.ServiceProvider.GetService<T>(); // the container disposes of this one
            return Add<T>(new(registered ?? ActivatorUtilities.CreateInstance<T>(scope.ServiceProvider), IsDisposable: registered is null, scope));
        }
        catch
        {
            Dispose(typeof(T), new(Service: this, IsDisposable: false, scope));
            throw;
        }
    }

    /// <summary>Keeps an object. If another thread was faster, disposes of the object and returns the other one.</summary>
    public T Add<T>(ServiceInstance created)
        where T : class
    {
        lock (_objects)
        {
            if (_objects.TryAdd(typeof(T), created))
            {
                service.Live.AddObjects(1);
            }
            else
            {
                Dispose(typeof(T), created);
            }

            return (T)_objects[typeof(T)].Service;
        }
    }

    public void Drop(Type type)
    {
        lock (_objects)
        {
            if (_objects.Remove(type, out var dropped))
            {
                service.Live.AddObjects(-1);
                Dispose(type, dropped);
            }
        }
    }

    public void DropAll()
    {
        lock (_objects)
        {
            foreach (var type in _objects.Keys.ToArray())
            {
                Drop(type);
            }
        }
    }

    /// <summary>Disposes of an object without waiting. A synchronous disposal has finished when this returns.</summary>
    public void Dispose(Type type, ServiceInstance instance)
    {
        lock (_objects)
        {
            var disposal = DisposeAsync(type, instance);
            Disposal = Disposal.IsCompleted ? disposal : Task.WhenAll(Disposal, disposal);
        }
    }

    bool IRequestServices.Declares(Type type) => false;

    /// <summary>Resolves a key parameter. A live object outlives requests, so it can take only what identifies its key.</summary>
    object? IRequestServices.Find(Type type) => service.Class.Features.FindBinding(type) is { BelongsToOneCall: true }
        ? throw new InvalidOperationException(
            $"A live object cannot take {TypeNames.Of(type)}, which belongs to one request. Create the object with GetOrCreate, and pass it "
            + "the values that it needs.")
        : CallFeature.FindKeyParameter(service.Contract, type, key);

    private async Task DisposeAsync(Type type, ServiceInstance instance)
    {
        try
        {
            await instance.DisposeAsync().ConfigureAwait(false);
        }
        catch (Exception exception) // the application's code may throw anything
        {
            log.Of($"{service.Contract.Name} {type}").LiveObjectDisposalFailed(exception, TypeNames.Of(type), key, service.Contract.Name);
        }
    }
}
