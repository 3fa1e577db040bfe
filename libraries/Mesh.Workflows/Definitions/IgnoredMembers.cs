using System.Reflection;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>Finds methods of a workflow's class that look like signal handlers or hooks of a service, which Mesh never calls.</summary>
internal static class IgnoredMembers
{
    private static readonly string[] HookNames =
        ["OnActivateAsync", "OnDeactivateAsync", nameof(IKeyLifecycle.OnActivatedAsync), nameof(IKeyLifecycle.OnDeactivatingAsync)];

    /// <summary>Returns an error for each hook, failure handler and attribute that can have no effect.</summary>
    public static IEnumerable<string> Validate(WorkflowShape shape)
    {
        foreach (var method in GetMethods(shape))
        {
            var start = $"Code of the workflow {TypeNames.Of(shape.Class)} has no effect:";
            if (HookNames.Contains(method.Name))
            {
                yield return $"{start} a workflow has no activation hooks. Move the code of {method.Name} into RunAsync, or rename the method.";
            }
            else if (method.IsDefined(typeof(MessageOptionsAttribute)))
            {
                yield return $"{start} [MessageOptions] is on {method.Name}. Set MaxAttempts and Timeout in StepOptions instead.";
            }
            else if (method.Name == nameof(IFailedMessageHandler.TryHandleAsync) && shape.Class.IsAssignableTo(typeof(IFailedMessageHandler)))
            {
                yield return $"{start} a workflow has no failure handler. Remove IFailedMessageHandler, and catch the step's exception in RunAsync.";
            }
        }
    }

    /// <summary>Returns the methods that have the signature of a signal. The workflow may call such a method itself.</summary>
    public static IEnumerable<MethodInfo> FindSignalHandlers(WorkflowShape shape) => GetMethods(shape).Where(method =>
        shape.Signals.Any(signal => signal.Info.Name == method.Name && GetSignature(signal.Info).SequenceEqual(GetSignature(method))));

    private static MethodInfo[] GetMethods(WorkflowShape shape) => shape.Class.GetMethods(BindingFlags.Public | BindingFlags.Instance);

    private static IEnumerable<Type> GetSignature(MethodInfo method) =>
        method.GetParameters().Select(parameter => parameter.ParameterType).Append(method.ReturnType);
}
