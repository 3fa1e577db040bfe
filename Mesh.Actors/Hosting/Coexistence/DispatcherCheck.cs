using Akka.Configuration;
using Mesh.Primitives;

namespace Mesh.Hosting;

/// <summary>Finds the dispatchers that run an actor in the execution context of the sender that has woken the actor. Pure.</summary>
/// <remarks>
/// Such an actor handles the messages of later senders with the first sender's request context. Mesh cannot tell that the context is
/// not theirs, because a continuation of the actor looks like a continuation of the first sender.
/// </remarks>
internal static class DispatcherCheck
{
    /// <summary>Returns an error for each setting that selects such a dispatcher.</summary>
    /// <param name="given">The settings of the application and the deployment, without the dispatchers that Akka.NET predefines.</param>
    public static IEnumerable<string> FindContextSharing(Config given) => SettingsTree.Leaves(given)
        .Where(setting => (SettingsTree.Parts(setting.Key).Last(), setting.Value.Text)
            is ("executor", "channel-executor" or "task-executor") or ("type", "TaskDispatcher") or ("dispatcher", "akka.actor.task-dispatcher"))
        .Select(setting => $"{setting.Key} = {setting.Value.Text} runs an actor in the request context of the sender that has woken it, so "
            + "the actor could call services as another user. Remove the setting, or use executor = fork-join-executor.");
}
