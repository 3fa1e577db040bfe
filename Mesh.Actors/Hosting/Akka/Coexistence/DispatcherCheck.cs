using Akka.Configuration;
using Mesh.Keys;
using Mesh.Primitives;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Keeps request contexts away from dispatchers that run an actor in the execution context of the sender that has woken it.</summary>
/// <remarks>
/// Such an actor handles the messages of later senders with the first sender's request context. Mesh cannot tell that the context is
/// not theirs, because a continuation of the actor looks like a continuation of the first sender.
/// </remarks>
/// <param name="hasOwnContext">Whether the application has called <c>AddContext</c>.</param>
/// <param name="provider">The node's container.</param>
internal sealed class DispatcherCheck(bool hasOwnContext, IServiceProvider provider)
{
    /// <summary>Returns the errors of a node that uses request contexts. Any other node with such a dispatcher refuses to set a user later.</summary>
    /// <param name="given">The settings of the application and the deployment, without the dispatchers that Akka.NET predefines.</param>
    public string[] Run(Config given)
    {
        var errors = FindContextSharing(given).ToArray();
        if (errors.Length == 0 || hasOwnContext || HasProtectedService())
        {
            return errors;
        }

        provider.GetRequiredService<CallPipeline>().ContextTypes.Refuse($"Cannot set a request context. {string.Join(' ', errors)}");
        return [];
    }

    private static IEnumerable<string> FindContextSharing(Config given) => SettingsTree.Leaves(given)
        .Where(setting => !IsForAkkasOwnActors(setting.Key))
        .Where(setting => (SettingsTree.Parts(setting.Key).Last(), setting.Value.Text)
            is ("executor", "channel-executor" or "task-executor") or ("type", "TaskDispatcher"))
        .Select(setting => $"{setting.Key} = {setting.Value.Text} runs an actor in the request context of the sender that has woken it, so "
            + "the actor could call services as another user. Remove the setting, or use executor = fork-join-executor.");

    private static bool IsForAkkasOwnActors(string path) =>
        path.StartsWith("akka.actor.internal-dispatcher.", StringComparison.Ordinal) || path.StartsWith("akka.remote.", StringComparison.Ordinal);

    /// <summary>The users of such a service can come from another process.</summary>
    private bool HasProtectedService() => provider.GetRequiredService<TypedServiceSet>().All.Any(service => service.Class.HasProtectedMethods());
}
