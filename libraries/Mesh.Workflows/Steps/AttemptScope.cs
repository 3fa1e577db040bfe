using Mesh.Keys;

namespace Mesh.Workflows;

/// <summary>The dependency injection scope of one attempt of a step.</summary>
/// <param name="workflow">The workflow object whose method has asked for the step.</param>
/// <param name="key">The key of the instance.</param>
internal sealed class AttemptScope(WorkflowObject workflow, string key) : IAsyncDisposable
{
    private ServiceInstance _instance = new(workflow, IsDisposable: false, workflow.Activator.CreateScope(key));

    public IServiceProvider Services => _instance.Scope?.ServiceProvider ?? workflow.Activator.RootServices;

    /// <summary>
    /// Returns a step's code, with the services of this scope in place of those that the workflow's constructor has received.
    /// </summary>
    public T Bind<T>(T body)
        where T : Delegate
    {
        var activator = workflow.Activator;
        var dependencies = activator.ResolveForAttempt(Services, workflow.Dependencies);
        if (dependencies.SequenceEqual(workflow.Dependencies, ReferenceEqualityComparer.Instance))
        {
            return body; // singletons only
        }

        // A second object shows what the constructor derives from its dependencies, such as a DbSet.
        var fresh = activator.Construct(key, dependencies, static () => false);
        _instance = _instance with { Service = fresh, IsDisposable = true };
        var substitution = new ServiceSubstitution(workflow.Dependencies, dependencies, activator.BelongsToScope);
        substitution.AddDerivedServices(workflow.ConstructedFields, fresh);
        return substitution.Apply(body);
    }

    public ValueTask DisposeAsync() => new(workflow.Activator.DisposeAsync(_instance));
}
