using System.Collections.Concurrent;
using System.Reflection;
using System.Reflection.Emit;

namespace Mesh.Workflows;

/// <summary>What code may do next with a task.</summary>
[Flags]
internal enum TaskUse
{
    None = 0,

    Await = 1,

    /// <summary>The code passes the task to <c>Task.WhenAny</c>.</summary>
    Race = 2,

    /// <summary>The code reads a property such as <c>IsCompleted</c>, or passes the task to unknown code.</summary>
    Inspect = 4,
}

/// <summary>The code that an async method can still run after one of its awaits. Thread-safe.</summary>
/// <remarks>This is a live-variable analysis of the IL that the C# compiler generates. Unknown code counts as an inspection.</remarks>
internal sealed class RemainingCode
{
    public const string StateField = "<>1__state";
    public const string AwaiterPrefix = "<>u__";

    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    private static readonly ConcurrentDictionary<(Type Machine, int? State), RemainingCode> Known = new();
    private static readonly ConcurrentDictionary<MethodInfo, Instruction[]> Methods = new();

    private readonly ConcurrentDictionary<FieldInfo, TaskUse> _uses = new();
    private readonly Type _machine;
    private readonly Instruction[] _code;
    private readonly IList<ExceptionHandlingClause> _handlers;
    private readonly int _start; // negative if the await was not found

    private RemainingCode(Type machine, int? state)
    {
        var moveNext = machine.GetMethod("MoveNext", Declared);
        _machine = machine;
        _code = moveNext is null || state is null ? [] : Decode(moveNext);
        _handlers = _code.Length == 0 ? [] : moveNext!.GetMethodBody()!.ExceptionHandlingClauses;
        _start = FindResumption(state);
        OnlyReturns = _start >= 0 && !FindReachable(endsPath: _ => false).Any(index => HasEffect(_code[index]));
    }

    /// <summary>Whether the method only computes its result, so that nothing happens unless other code uses the method's task.</summary>
    public bool OnlyReturns { get; }

    /// <param name="machine">The type of the method's state machine.</param>
    /// <param name="state">The number of the await; null if another compiler has generated the method.</param>
    public static RemainingCode Get(Type machine, int? state) =>
        Known.GetOrAdd((machine, state), static key => new(key.Machine, key.State));

    /// <summary>Returns the first uses of a variable's current value, on all paths.</summary>
    public TaskUse GetUse(FieldInfo variable) => _uses.GetOrAdd(variable, FindUse);

    private static Instruction[] Decode(MethodInfo method) => Methods.GetOrAdd(method, Instruction.ReadAll);

    /// <summary>The compiler spreads the code that uses a closure over the type around the closure.</summary>
    private static Type GetSourceType(Type type) => ApplicationObjects.IsClosure(type) ? type.DeclaringType! : type;

    private static IEnumerable<Type> GetWithNestedTypes(Type type) =>
        type.GetNestedTypes(BindingFlags.NonPublic).SelectMany(GetWithNestedTypes).Append(type);

    /// <summary>Returns what happens to a task that has just been loaded. A comparison with the winner of a race is no use.</summary>
    private static TaskUse Classify(ReadOnlySpan<Instruction> following)
    {
        if (following[0].Member is MethodInfo { Name: not ("WhenAny" or "WhenAll" or "op_Implicit") } direct)
        {
            return direct.Name is "GetAwaiter" or "ConfigureAwait" or "get_Result" ? TaskUse.Await : TaskUse.Inspect;
        }

        var hasCalled = false;
        foreach (var instruction in following)
        {
            var called = (instruction.Member as MethodBase)?.Name;
            if (called is "WhenAny" or "WhenAll")
            {
                return called == "WhenAny" ? TaskUse.Race : TaskUse.Await;
            }

            if (instruction.IsComparison && !hasCalled)
            {
                return TaskUse.None;
            }

            if (called == "GetAwaiter" || instruction.Targets.Length > 0 || !instruction.FallsThrough || instruction.Code == OpCodes.Stfld)
            {
                break;
            }

            hasCalled |= called is not null;
        }

        return TaskUse.Inspect;
    }

    private TaskUse FindUse(FieldInfo variable)
    {
        if (_start < 0 || (variable.DeclaringType != _machine && IsInspectedElsewhere(variable)))
        {
            return TaskUse.Inspect;
        }

        return FindReachable(index => _code[index].Stores(variable) || GetUseAt(index) != TaskUse.None)
            .Aggregate(TaskUse.None, (use, index) => use | GetUseAt(index));

        TaskUse GetUseAt(int index) => _code[index].Loads(variable) ? Classify(_code.AsSpan(index + 1)) : TaskUse.None;
    }

    /// <summary>Whether a lambda or another method inspects a captured variable or a field. Such code can run at any time.</summary>
    private bool IsInspectedElsewhere(FieldInfo variable) => GetWithNestedTypes(GetSourceType(variable.DeclaringType!))
        .Where(type => !type.HasSameMetadataDefinitionAs(_machine))
        .SelectMany(type => type.GetMethods(Declared))
        .Select(Decode)
        .Any(code => code.Where((load, index) => load.Loads(variable) && Classify(code.AsSpan(index + 1)) == TaskUse.Inspect).Any());

    /// <summary>An await stores its number (<c>ldc, dup, stloc, stfld</c>), and later continues with <c>GetResult</c>.</summary>
    private int FindResumption(int? state)
    {
        for (var index = 3; index < _code.Length; index++)
        {
            if (_code[index].Member?.Name == StateField && _code[index - 2].Code == OpCodes.Dup && _code[index - 3].Constant == state)
            {
                return Array.FindIndex(_code, index, instruction => instruction.Member?.Name == "GetResult");
            }
        }

        return -1;
    }

    private HashSet<int> FindReachable(Func<int, bool> endsPath)
    {
        var indexes = _code.Index().ToDictionary(pair => pair.Item.Offset, pair => pair.Index);
        var (reached, pending) = (new HashSet<int>(), new Stack<int>([_start]));
        while (pending.TryPop(out var index))
        {
            // Each try block begins with jumps to the awaits within it. A method that is already running takes none of them.
            var instruction = _code[index];
            var resumes = instruction.Code == OpCodes.Ldfld && instruction.Member!.Name.StartsWith(AwaiterPrefix, StringComparison.Ordinal);
            if (resumes || !reached.Add(index) || endsPath(index))
            {
                continue;
            }

            foreach (var offset in instruction.Targets.Concat(GetHandlers(instruction.Offset)))
            {
                pending.Push(indexes[offset]);
            }

            if (instruction.FallsThrough)
            {
                pending.Push(index + 1);
            }
        }

        return reached;
    }

    private IEnumerable<int> GetHandlers(int offset) => _handlers
        .Where(clause => offset >= clause.TryOffset && offset < clause.TryOffset + clause.TryLength)
        .SelectMany<ExceptionHandlingClause, int>(clause =>
            clause.Flags == ExceptionHandlingClauseOptions.Filter ? [clause.FilterOffset, clause.HandlerOffset] : [clause.HandlerOffset]);

    private bool HasEffect(Instruction instruction) => instruction.Member switch
    {
        FieldInfo field => (instruction.Code == OpCodes.Stfld || instruction.Code == OpCodes.Stsfld) && field.DeclaringType != _machine,
        MethodInfo { DeclaringType.Namespace: "System.Runtime.CompilerServices" } method =>
            method.Name.StartsWith("Await", StringComparison.Ordinal),
        MethodInfo { DeclaringType.Namespace: "Microsoft.Extensions.Logging" } => false,
        MethodInfo method => method.DeclaringType != typeof(string) && method.Name.Split('_')[0] is not ("get" or "op" or "Empty"),
        _ => instruction.Code.Name!.Split('.')[0] is "stelem" or "stind" or "stobj" && !IsLogArgument(instruction),
    };

    /// <summary>Whether an instruction fills the <c>params</c> array of a log method.</summary>
    private bool IsLogArgument(Instruction store) => store.Code == OpCodes.Stelem_Ref
        && Array.Find(_code, next => next.Offset > store.Offset && next.Member is MethodInfo { IsSpecialName: false })
            is { Member.DeclaringType.Namespace: "Microsoft.Extensions.Logging" };
}
