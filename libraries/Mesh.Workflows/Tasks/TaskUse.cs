using System.Reflection;
using System.Reflection.Emit;

namespace Mesh.Workflows;

/// <summary>What code may do next with a task.</summary>
[Flags]
internal enum TaskUse
{
    None = 0,

    Await = 1,

    /// <summary>The code awaits a <c>Task.WhenAny</c> of the task.</summary>
    Race = 2,

    /// <summary>The code reads a property such as <c>IsCompleted</c>, or passes the task to unknown code.</summary>
    Inspect = 4,

    /// <summary>The code reads <c>Result</c>, which correct code does only after it has seen the task complete.</summary>
    Result = 8,
}

/// <summary>Follows a task on the evaluation stack to the instruction that consumes the task. Pure.</summary>
internal static class TaskUses
{
    /// <summary>Returns what happens to a task that has just been loaded. A comparison with the winner of a race is no use.</summary>
    public static TaskUse Classify(ReadOnlySpan<Instruction> following)
    {
        var (above, isElement) = (0, false);
        for (var index = 0; index < following.Length; index++)
        {
            var instruction = following[index];
            var called = (instruction.Member as MethodBase)?.Name;
            if (called is "WhenAny" or "WhenAll" && (isElement || instruction.Pops > above))
            {
                var isAwaited = following[index + 1].Member?.Name == "GetAwaiter";
                return !isAwaited ? TaskUse.Inspect : called == "WhenAny" ? TaskUse.Race : TaskUse.Await;
            }

            if (!isElement && instruction.Pops > above && called != "op_Implicit")
            {
                isElement = instruction.Code == OpCodes.Stelem_Ref || instruction.Code == OpCodes.Stind_Ref; // of a params argument
                if (!isElement)
                {
                    return ClassifyConsumer(instruction);
                }
            }

            // A race against a completed task is a way to poll.
            if (called == "GetAwaiter" || MayReturnCompletedTask(instruction)
                || instruction.Targets.Length > 0 || !instruction.FallsThrough || (isElement && instruction.Code == OpCodes.Stfld))
            {
                break;
            }

            above += instruction.Pushes - instruction.Pops;
        }

        return TaskUse.Inspect;
    }

    /// <summary>Whether the first instruction yields a task that may be complete, and that the code does not await at once.</summary>
    public static bool MayKeepCompletedTask(ReadOnlySpan<Instruction> code) =>
        code is [var first, { Member: null or { Name: not "GetAwaiter" } }, ..]
        && (first.Member is FieldInfo { IsStatic: true } field
            ? field.FieldType.IsAssignableTo(typeof(Task))
            : MayReturnCompletedTask(first));

    /// <summary>Whether a call returns a task, and is neither an operation nor a helper that only begins an operation.</summary>
    private static bool MayReturnCompletedTask(Instruction call)
    {
        if (call.Member is not MethodInfo method || !method.ReturnType.IsAssignableTo(typeof(Task)) || IsOperation(method))
        {
            return false;
        }

        var body = Instruction.ReadAll(method);
        return Array.Exists(body, instruction => instruction.Code.FlowControl == FlowControl.Cond_Branch)
            || !IsOperation(Array.FindLast(body, instruction => instruction.Member is not null)?.Member);

        static bool IsOperation(MemberInfo? member) => member?.DeclaringType is { IsInterface: true, Namespace: "Mesh.Workflows" };
    }

    private static TaskUse ClassifyConsumer(Instruction consumer) => consumer.Member?.Name switch
    {
        "GetAwaiter" or "ConfigureAwait" => TaskUse.Await,
        "get_Result" => TaskUse.Result,
        _ => consumer.IsComparison || consumer.Code == OpCodes.Initobj ? TaskUse.None : TaskUse.Inspect,
    };
}
