namespace Mesh.Keys;

/// <summary>Provides <see cref="IState{T}"/>. State needs no part, so a service that takes only state needs no unit of work.</summary>
internal sealed class StateFeature : IKeyFeature
{
    public IEnumerable<ParameterBinding> Bindings =>
        [new(typeof(IState<>), ServiceNeeds.KeyQueue, _ => (in call) => call.State) { ActsOnlyThroughCommit = true }];
}
