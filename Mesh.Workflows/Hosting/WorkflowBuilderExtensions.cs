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

        var (shape, errors) = WorkflowShape.Read(typeof(TContract), typeof(TWorkflow));
        mesh.Add(typeof(TContract), typeof(TWorkflow), json => shape is null ? (null, [.. errors]) : WorkflowServiceTypes.Read(shape, json));
        if (shape is not null)
        {
            WorkflowHosting.For(mesh).Add<TContract>(shape, options);
        }

        return mesh;
    }
}
