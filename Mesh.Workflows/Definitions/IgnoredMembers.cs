using System.Reflection;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>Finds methods of a workflow's class that look like signal handlers or hooks of a service, which Mesh never calls.</summary>
internal static class IgnoredMembers
{
    private static readonly string[] HookNames =
        ["OnActivateAsync", "OnDeactivateAsync", nameof(IKeyLifecycle.OnActivatedAsync), nameof(IKeyLifecycle.OnDeactivatingAsync)];

    /// <summary>Returns each such method, and the reason with its remedy.</summary>
    public static IEnumerable<(string Member, string Why)> Find(WorkflowShape shape)
    {
        foreach (var method in shape.Class.GetMethods(BindingFlags.Public | BindingFlags.Instance))
        {
            var member = $"the method {TypeNames.Of(shape.Class)}.{method.Name}";
            if (HookNames.Contains(method.Name))
            {
                yield return (member, "a workflow has no activation hooks. Move its code into RunAsync or into a step.");
            }
            else if (method.IsDefined(typeof(MessageOptionsAttribute)))
            {
                yield return ($"[MessageOptions] on {member}", "a workflow retries its steps. Set MaxAttempts and Timeout in StepOptions.");
            }
            else if (method.Name == nameof(IFailedMessageHandler.TryHandleAsync) && shape.Class.IsAssignableTo(typeof(IFailedMessageHandler)))
            {
                yield return (member, "a workflow has no failure handler. Catch the exception of the step in RunAsync.");
            }
            else if (shape.Signals.Any(signal =>
                signal.Info.Name == method.Name && GetSignature(signal.Info).SequenceEqual(GetSignature(method))))
            {
                yield return (
                    member,
                    "a signal does not call a method of the workflow's class. Wait for the signal with ReceiveAsync. If RunAsync calls "
                    + "this method, make the method private.");
            }
        }
    }

    private static IEnumerable<Type> GetSignature(MethodInfo method) =>
        method.GetParameters().Select(parameter => parameter.ParameterType).Append(method.ReturnType);
}
