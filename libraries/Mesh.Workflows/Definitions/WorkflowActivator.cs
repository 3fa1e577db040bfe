using System.Collections.Concurrent;
using System.Reflection;
using Mesh.Keys;
using Mesh.Telemetry;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh.Workflows;

/// <summary>Creates the objects of one workflow class. Thread-safe.</summary>
internal sealed class WorkflowActivator
{
    private readonly WorkflowDefinition _definition;
    private readonly IServiceProvider _provider;
    private readonly ThrottledLog _log;
    private readonly ParameterInfo[] _dependencies;
    private readonly Func<string, Func<bool>, object>[] _arguments;
    private readonly ConstructorInvoker _constructor;
    private readonly bool[] _isOwn; // for each parameter
    private readonly (FromKeyedServicesAttribute? Keyed, bool IsDeterministic)[] _attributes; // for each dependency
    private readonly IServiceProviderIsService? _known;
    private readonly IServiceScopeFactory? _scopes;
    private readonly ServiceRegistrations? _registrations;
    private readonly ConcurrentDictionary<Type, bool> _belongsToScope = new();

    public WorkflowActivator(WorkflowDefinition definition, IServiceProvider provider, ThrottledLog log)
    {
        (_definition, _provider, _log) = (definition, provider, log);
        var constructor = definition.Shape.Constructor!;
        var parameters = constructor.GetParameters().ToLookup(parameter => IsOwn(parameter.ParameterType));
        Type[] own = [.. parameters[true].Select(parameter => parameter.ParameterType)];
        var loggers = provider.GetService<ILoggerFactory>() ?? NullLoggerFactory.Instance;
        _constructor = ConstructorInvoker.Create(constructor);
        _isOwn = [.. constructor.GetParameters().Select(parameter => IsOwn(parameter.ParameterType))];
        _dependencies = [.. parameters[false]];
        _attributes =
        [
            .. _dependencies.Select(parameter =>
                (parameter.GetCustomAttribute<FromKeyedServicesAttribute>(), parameter.IsDefined(typeof(DeterministicAttribute)))),
        ];
        _arguments = [.. own.Select(type => CreateArgumentFactory(type, loggers))];
        _scopes = provider.GetService<IServiceScopeFactory>();
        _known = _scopes is null ? null : provider.GetService<IServiceProviderIsService>();
        _registrations = _scopes is null ? null : provider.GetService<ServiceRegistrations>();
    }

    /// <summary>Returns the node's send filters; null outside of a node.</summary>
    public Func<IMeshSendFilter[]>? GetSendFilters { get; init; }

    /// <summary>The filters around each attempt, outermost first.</summary>
    public IReadOnlyList<IStepFilter> StepFilters { get; init; } = [];

    public IServiceProvider RootServices => _provider;

    /// <summary>Whether the container has a type. It has every <see cref="IEnumerable{T}"/>, so those do not count.</summary>
    public bool IsService(Type type) =>
        !(type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IEnumerable<>)) && _known?.IsService(type) == true;

    /// <summary>Whether the container has a type as a scoped or transient service.</summary>
    public bool BelongsToScope(Type type) => _belongsToScope.GetOrAdd(
        type, static (type, activator) => activator.IsService(type) && activator._registrations?.IsSingleton(type) != true, this);

    /// <summary>Returns an error for each dependency that the container does not have.</summary>
    public IEnumerable<string> Validate()
    {
        var known = _provider.GetRequiredService<IServiceProviderIsKeyedService>();
        return
            from parameter in _dependencies
            let keyed = parameter.GetCustomAttribute<FromKeyedServicesAttribute>()
            where !parameter.HasDefaultValue
                && !(keyed is null ? known.IsService(parameter.ParameterType) : known.IsKeyedService(parameter.ParameterType, keyed.Key))
            select $"{TypeNames.Of(_definition.Shape.Class)} takes {TypeNames.Of(parameter.ParameterType)}, which is not registered. Add "
                + "it to the host's services.";
    }

    /// <summary>Creates an object in a dependency injection scope of its own.</summary>
    /// <param name="key">The key of the instance.</param>
    /// <param name="isReplaying">Whether the calling code is being replayed, which silences the object's logger.</param>
    /// <exception cref="WorkflowFaultException">A constructor has thrown.</exception>
    public WorkflowObject Create(string key, Func<bool> isReplaying)
    {
        var scope = _dependencies.Length == 0 ? null : CreateScope(key);
        TurnProgress.ReportConstruction(isConstructing: true);
        try
        {
            object?[] dependencies = [.. _dependencies.Select((_, index) => Resolve(scope?.ServiceProvider ?? _provider, index))];
            var workflow = Construct(key, dependencies, isReplaying);
            return new(this, new(workflow, workflow is IDisposable or IAsyncDisposable, scope), dependencies);
        }
        catch (Exception exception) // constructors may throw anything
        {
            new WorkflowObject(this, new(this, IsDisposable: false, scope), []).Release();
            var message = $"Cannot create {TypeNames.Of(_definition.Shape.Class)}: a constructor threw {exception.GetType().Name}.";
            if (_dependencies.Length > 0)
            {
                message += " Mesh also creates the class and its dependencies outside of steps, where no step filter runs. If a "
                    + "dependency needs what a filter sets, such as a tenant, get it from step.Services instead of the constructor.";
            }

            throw new WorkflowFaultException("workflow-threw", message, exception);
        }
        finally
        {
            TurnProgress.ReportConstruction(isConstructing: false);
        }
    }

    /// <summary>Returns null if the provider has no scopes.</summary>
    public AsyncServiceScope? CreateScope(string key)
    {
        var scope = _scopes?.CreateAsyncScope();
        if (scope?.ServiceProvider.GetService<RequestScope>() is { } request)
        {
            request.Request = new KeyOnly(key);
        }

        return scope;
    }

    /// <summary>Resolves the dependencies for an attempt of a step. Those that the method itself may use stay the method's.</summary>
    public object?[] ResolveForAttempt(IServiceProvider services, IReadOnlyList<object?> ofMethod) =>
        [.. ofMethod.Select((dependency, index) => _attributes[index].IsDeterministic ? dependency : Resolve(services, index))];

    /// <summary>Calls the constructor, whose exceptions pass through.</summary>
    public object Construct(string key, object?[] dependencies, Func<bool> isReplaying)
    {
        var arguments = new object?[_isOwn.Length];
        var (nextOwn, nextDependency) = (0, 0);
        for (var index = 0; index < arguments.Length; index++)
        {
            arguments[index] = _isOwn[index] ? _arguments[nextOwn++](key, isReplaying) : dependencies[nextDependency++];
        }

        return _constructor.Invoke(arguments.AsSpan());
    }

    /// <summary>Disposes of an object and its scope. Never throws.</summary>
    public async Task DisposeAsync(ServiceInstance instance)
    {
        try
        {
            await instance.DisposeAsync().ConfigureAwait(false);
        }
        catch (Exception exception) // the application's code may throw anything
        {
            _log.Of(_definition.Service).WorkflowDisposalFailed(exception, _definition.Service);
        }
    }

    private static bool IsOwn(Type type) =>
        type == typeof(MeshKey) || type == typeof(ILogger) || (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ILogger<>));

    private static Func<string, Func<bool>, object> CreateLoggerFactory<T>(ILoggerFactory loggers)
    {
        var inner = loggers.CreateLogger<T>();
        return (_, isReplaying) => new ReplayAwareLogger<T>(inner, isReplaying);
    }

    private Func<string, Func<bool>, object> CreateArgumentFactory(Type type, ILoggerFactory loggers) => type == typeof(MeshKey)
        ? static (key, _) => new MeshKey(key)
        : (Func<string, Func<bool>, object>)typeof(WorkflowActivator).GetMethod(
            nameof(CreateLoggerFactory), BindingFlags.NonPublic | BindingFlags.Static)!
            .MakeGenericMethod(type.GenericTypeArguments.FirstOrDefault() ?? _definition.Shape.Class)
            .Invoke(null, [loggers])!;

    private object? Resolve(IServiceProvider services, int index)
    {
        var (parameter, keyed) = (_dependencies[index], _attributes[index].Keyed);
        var service = keyed?.Key is { } serviceKey
            ? (services as IKeyedServiceProvider)?.GetKeyedService(parameter.ParameterType, serviceKey)
            : services.GetService(parameter.ParameterType);
        if (service is not null)
        {
            return service;
        }

        if (!parameter.HasDefaultValue)
        {
            throw new InvalidOperationException($"The service provider has no {TypeNames.Of(parameter.ParameterType)}.");
        }

        // Reflection returns the default value of a nullable enum as a number.
        return Nullable.GetUnderlyingType(parameter.ParameterType) is { IsEnum: true } type && parameter.DefaultValue is { } number
            ? Enum.ToObject(type, number)
            : parameter.DefaultValue;
    }

    /// <summary>A workflow object outlives requests, so its dependencies can take only the key.</summary>
    private sealed class KeyOnly(string key) : IRequestServices
    {
        public bool Declares(Type type) => false;

        public object? Find(Type type) => type == typeof(MeshKey) ? new MeshKey(key) : null;
    }

    private sealed class ReplayAwareLogger<T>(ILogger inner, Func<bool> isReplaying) : ILogger<T>
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => inner.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => !isReplaying() && inner.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (isReplaying())
            {
                return;
            }

            // A provider that writes asynchronously must not continue on the workflow's scheduler, which would block the instance.
            var scheduler = SynchronizationContext.Current;
            SynchronizationContext.SetSynchronizationContext(null);
            try
            {
                inner.Log(logLevel, eventId, state, exception, formatter);
            }
            finally
            {
                SynchronizationContext.SetSynchronizationContext(scheduler);
            }
        }
    }
}
