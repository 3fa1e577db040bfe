using Mesh.Contracts;
using Mesh.Hosting;
using Mesh.Workflows;

namespace Mesh;

/// <summary>Adds workflows to a node.</summary>
public static class WorkflowBuilderExtensions
{
    /// <summary>Adds a workflow. It is a typed service with a store, whose name is in the contract's <see cref="MeshServiceAttribute"/>.</summary>
    /// <remarks>If the contract or the class is invalid, startup fails with a <see cref="MeshConfigurationException"/> that lists all errors.</remarks>
    /// <typeparam name="TContract">An interface that extends <see cref="IWorkflow{TInput, TResult}"/>.</typeparam>
    /// <typeparam name="TWorkflow">A class that implements <see cref="IWorkflowDefinition{TInput, TResult}"/> with the same types.</typeparam>
    /// <param name="mesh">The builder.</param>
    /// <param name="configure">Changes the settings of this workflow.</param>
    /// <exception cref="ArgumentException">Another service has the same name, or a setting is out of range.</exception>
    public static MeshBuilder AddWorkflow<TContract, TWorkflow>(this MeshBuilder mesh, Action<WorkflowOptions>? configure = null)
        where TContract : class
        where TWorkflow : class
    {
        ArgumentNullException.ThrowIfNull(mesh);
        var options = new WorkflowOptions();
        configure?.Invoke(options);
        if (options.KeepFor < WorkflowSettings.MinKeepFor || options.KeepFor > WorkflowSettings.MaxKeepFor)
        {
            throw new ArgumentException($"KeepFor is {options.KeepFor}; it must be from one minute to 3,650 days.", nameof(configure));
        }

        if (options.MaxConcurrentSteps is < 1 or > WorkflowSettings.MaxSteps)
        {
            throw new ArgumentException($"MaxConcurrentSteps is {options.MaxConcurrentSteps}; it must be from 1 to {WorkflowSettings.MaxSteps}.", nameof(configure));
        }

        if (options.Timeout <= TimeSpan.Zero || options.Timeout > WorkflowLimits.MaxTimeout)
        {
            throw new ArgumentException($"Timeout is {options.Timeout}; it must be positive, and at most 3,650 days.", nameof(configure));
        }

        var (shape, errors) = WorkflowShape.Read(typeof(TContract), typeof(TWorkflow));
        mesh.Add(typeof(TContract), typeof(TWorkflow), json => shape is null ? (null, [.. errors]) : WorkflowServiceTypes.Read(shape, json));
        if (shape is not null)
        {
            WorkflowHosting.For(mesh).Add<TContract>(shape, options);
        }

        return mesh;
    }

    /// <summary>Adds a limit on the steps that name it in <see cref="StepOptions.Limit"/>, across all workflows and all nodes.</summary>
    /// <remarks>
    /// Add the limit with the same settings on every node whose workflows use it. A limit is not a lock: after a node has been paused, one
    /// of its attempts can still run beside the attempt that has replaced it.
    /// </remarks>
    /// <param name="mesh">The builder.</param>
    /// <param name="name">The limit's name: 1 to 63 lowercase letters, digits and hyphens, starting with a letter.</param>
    /// <param name="configure">Sets the concurrency and the rate.</param>
    /// <exception cref="ArgumentException">The name is invalid or already in use, or a setting is out of range.</exception>
    public static MeshBuilder AddLimit(this MeshBuilder mesh, string name, Action<LimitOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(mesh);
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(configure);
        if (!NameSyntax.IsValid(name))
        {
            throw new ArgumentException($"The limit name \"{name}\" is invalid. It must be {NameSyntax.Description}.", nameof(name));
        }

        var options = new LimitOptions();
        configure(options);
        var settings = new LimitSettings(options.Concurrency, options.ConcurrencyPerPartition, options.Rate);
        if (settings.Validate() is { } error)
        {
            throw new ArgumentException($"The limit '{name}' is invalid: {error}.", nameof(configure));
        }

        var limits = WorkflowHosting.For(mesh).Limits;
        if (!limits.TryAdd(name, settings))
        {
            throw new ArgumentException($"A limit named '{name}' was already added. Give each limit a unique name.", nameof(name));
        }

        return limits.Count == 1 ? mesh.Add(typeof(ILimitSystem), typeof(LimitService), LimitService.Read) : mesh;
    }

    /// <summary>Adds a filter around each attempt of each step on this node. Filters run in the order in which they are added.</summary>
    /// <typeparam name="TFilter">The filter. Mesh creates one instance, whose constructor can take singleton services.</typeparam>
    /// <param name="mesh">The builder.</param>
    public static MeshBuilder AddStepFilter<TFilter>(this MeshBuilder mesh)
        where TFilter : class, IStepFilter
    {
        ArgumentNullException.ThrowIfNull(mesh);
        WorkflowHosting.For(mesh).StepFilters.Add(
            provider => CallRegistrations.CreateFilter<TFilter>(provider, "StepCall.Step.Services", "StepCall.Key"));
        return mesh;
    }
}
