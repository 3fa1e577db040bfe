using Mesh.Membership;

namespace Mesh.MailDelivery;

/// <summary>Applies <see cref="MailRules.ChooseStep"/> with this node's crash limit. Thread-safe.</summary>
/// <param name="limit">The value of <c>mesh.state.crash-limit</c>.</param>
/// <param name="getView">Returns the members of the cluster.</param>
internal sealed class CrashPolicy(int limit, Func<MeshView> getView)
{
    public int Limit => limit;

    /// <summary>Decides how a message or a reminder runs. Suspects run alone while a member would park them after two crashes.</summary>
    public MailStep ChooseStep(string service, int failures, int unknownEnds, MailRetries retries)
    {
        var step = MailRules.ChooseStep(failures, unknownEnds, retries, limit);
        var mustRunAlone = step == MailStep.RunAsSuspect
            && getView().Services.TryGetValue(service, out var offered) && !offered.Members.All(member => member.RunsSuspectsTogether);
        return mustRunAlone ? MailStep.RunAlone : step;
    }

    /// <summary>Decides how a failure handler runs. The handler is a suspect like any method, and runs alone at the crash limit.</summary>
    public MailStep ChooseHandlerStep(string service, int unknownEnds) =>
        unknownEnds >= limit ? MailStep.RunAlone : ChooseStep(service, failures: 0, unknownEnds, MailRetries.Default);
}
