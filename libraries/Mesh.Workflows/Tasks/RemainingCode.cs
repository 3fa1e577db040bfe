using System.Collections.Concurrent;
using System.Reflection;
using System.Reflection.Emit;

namespace Mesh.Workflows;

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

    /// <summary>Describes a method from its beginning.</summary>
    private RemainingCode(Type owner, MethodInfo? method)
    {
        _machine = owner;
        _code = method is null ? [] : Decode(method);
        _handlers = _code.Length == 0 ? [] : method!.GetMethodBody()!.ExceptionHandlingClauses;
    }

    private RemainingCode(Type machine, int? state)
        : this(machine, state is null ? null : machine.GetMethod("MoveNext", Declared))
    {
        _start = FindResumption(state);
        OnlyReturns = _start >= 0 && !FindReachable(endsPath: _ => false).Any(index => HasEffect(_code[index]) || ClearsField(index));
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

    private static bool CreatesToken(Instruction call) => call.Member?.DeclaringType == typeof(CancellationTokenSource)
        || (call.Member is ConstructorInfo && call.Member.DeclaringType == typeof(CancellationToken));

    /// <summary>The compiler spreads the code that uses a closure over the type around the closure.</summary>
    private static Type GetSourceType(Type type) => ApplicationObjects.IsClosure(type) ? type.DeclaringType! : type;

    private static IEnumerable<Type> GetWithNestedTypes(Type type) =>
        type.GetNestedTypes(Declared).SelectMany(GetWithNestedTypes).Append(type);

    private TaskUse FindUse(FieldInfo variable) =>
        _start < 0 || (variable.DeclaringType != _machine && IsUsedByOtherCalls(variable)) ? TaskUse.Inspect : FindOwnUse(variable);

    private TaskUse FindOwnUse(FieldInfo variable)
    {
        var reached = FindReachable(index => _code[index].Stores(variable) || GetUseAt(index) != TaskUse.None);
        var uses = reached.Aggregate(TaskUse.None, (use, index) => use | GetUseAt(index));

        // A task that the code creates on its way to a race can be a competitor that has already completed.
        // So can an operation whose token the method has cancelled.
        var mayPoll = uses.HasFlag(TaskUse.Race)
            && (reached.Any(index => TaskUses.MayKeepCompletedTask(_code.AsSpan(index))) || Array.Exists(_code, CreatesToken));
        return mayPoll ? TaskUse.Inspect : uses;

        TaskUse GetUseAt(int index) => _code[index].Loads(variable) ? TaskUses.Classify(_code.AsSpan(index + 1)) : TaskUse.None;
    }

    /// <summary>
    /// Whether a lambda, another method or another call of this method may use a captured variable or a field. Such code can run at any
    /// time.
    /// </summary>
    private bool IsUsedByOtherCalls(FieldInfo variable)
    {
        var owner = variable.DeclaringType!;
        var isCaptured = ApplicationObjects.IsClosure(owner);
        if (!isCaptured && !variable.IsPrivate)
        {
            return true;
        }

        var isLocal = isCaptured
            && (owner.IsValueType || Array.Exists(_code, call => call.Code == OpCodes.Newobj && call.Member!.DeclaringType == owner));
        return GetWithNestedTypes(GetSourceType(owner))
            .Where(type => !isLocal || !type.HasSameMetadataDefinitionAs(_machine))
            .SelectMany(type => type.GetMethods(Declared))
            .Where(method => Array.Exists(Decode(method), instruction => instruction.Loads(variable)))
            .Any(method => new RemainingCode(method.DeclaringType!, method).FindOwnUse(variable) is not (TaskUse.None or TaskUse.Result));
    }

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
        var offsets = Array.ConvertAll(_code, instruction => instruction.Offset);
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
                pending.Push(Array.BinarySearch(offsets, offset) is var found && found >= 0 ? found : ~found); // a counter has no index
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
        MethodInfo method => !OnlyReads(method, depth: 0),
        _ => instruction.Code.Name!.Split('.')[0] is "stelem" or "stind" or "stobj" && !IsLogArgument(instruction),
    };

    /// <summary>Whether a call changes nothing. The application's getters and operators can have effects, as can a lazy value.</summary>
    private static bool OnlyReads(MethodInfo method, int depth)
    {
        var owner = method.DeclaringType!;
        if (method.Name.Split('_')[0] is not ("get" or "op" or "Empty") || owner.Name == typeof(Lazy<>).Name)
        {
            return owner == typeof(string) || (depth > 0 && method.Name == nameof(Equals));
        }

        return !ApplicationObjects.IsTransparent(owner) || Array.TrueForAll(Decode(method), inner => inner.Member is MethodInfo called
            ? depth < ApplicationObjects.MaxDepth && OnlyReads(called, depth + 1)
            : inner.Code != OpCodes.Stfld && inner.Code != OpCodes.Stsfld);
    }

    /// <summary>Whether an instruction assigns null or <c>default</c> to a struct outside the method.</summary>
    private bool ClearsField(int index) =>
        _code[index].Code == OpCodes.Initobj && _code[index - 1].Member is FieldInfo field && field.DeclaringType != _machine;

    /// <summary>Whether an instruction fills the <c>params</c> array of a log method.</summary>
    private bool IsLogArgument(Instruction store) => store.Code == OpCodes.Stelem_Ref
        && Array.Find(_code, next => next.Offset > store.Offset && next.Member is MethodInfo { IsSpecialName: false })
            is { Member.DeclaringType.Namespace: "Microsoft.Extensions.Logging" };
}
