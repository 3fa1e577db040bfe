using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>
/// Leads the <see cref="CodeWalker"/> through calls: into the project's functions, into steps and into the rounds of loops.
/// </summary>
/// <remarks>A delegate is walked where it is called, so code that a helper method passes on to a step counts as that step's code.</remarks>
internal sealed class CallWalker(Walk walk, CodeWalker code)
{
    /// <summary>How often one region enters one function. Without a bound, nested helper methods would take exponential time.</summary>
    private const int MaxEntries = 16;

    private readonly Dictionary<(Region, IOperation), int> _entries = [];
    private readonly HashSet<IOperation> _running = [];
    private readonly Queue<Value> _delegates = new();

    public void Start(IMethodSymbol function, Value self)
    {
        if (walk.Project.Code.FindBody(function) is { } body)
        {
            ReadResult(Enter(function, body, self, outer: null, []));
        }

        // The walker loses sight of a delegate in a collection, such as a compensation that runs later.
        while (_delegates.Count > 0 && !code.IsIncomplete)
        {
            var value = _delegates.Dequeue();
            if (!value.Closure!.WasCalled)
            {
                walk.Region = value.Region;
                walk.Operations.WalkApart(() => Invoke(value, []));
            }
        }
    }

    public Value CreateDelegate(Closure closure)
    {
        var value = new Value(walk.Region) { Closure = closure };
        _delegates.Enqueue(value);
        return value;
    }

    public Value Call(IOperation operation, IMethodSymbol method, Value? receiver, IReadOnlyList<Value> arguments, Frame frame)
    {
        if (walk.Region.IsStep && DroppedTaskCheck.Find(operation) is { } dropped)
        {
            walk.Report(dropped);
        }

        if (method.MethodKind == MethodKind.DelegateInvoke && receiver?.Closure is not null)
        {
            return Invoke(receiver, arguments);
        }

        if (method.IsDeterministic())
        {
            SkipDelegates(arguments);
            return new(walk.Region) { IsUtc = true };
        }

        if (TryFollow(operation, method, receiver, arguments, frame) is { } result)
        {
            walk.CheckMember(new(operation, method, receiver, arguments, result));
            return result;
        }

        var use = new MemberUse(operation, method, receiver, arguments, new(walk.Region) { IsService = receiver?.IsService == true });
        if (method.IsOfContext())
        {
            CallContext(use, method);
        }
        else
        {
            CallExternal(use, method);
            if (receiver is { IsService: true } && walk.Region.IsStep)
            {
                FindChangesOfService(use, method, receiver, frame);
            }
        }

        return use.Result;
    }

    public Value Construct(IObjectCreationOperation creation, IReadOnlyList<Value> arguments, Frame frame)
    {
        var constructor = creation.Constructor!;
        var type = constructor.ContainingType;
        var instance = new Value(walk.Region) { Class = type, LoopDepth = walk.Enumerated.Count };
        if (!walk.Region.IsStep)
        {
            walk.Catches.AddCreated(type);
        }

        if (!walk.Project.Code.Declares(type))
        {
            CallExternal(new(creation, constructor, receiver: null, arguments, instance), constructor);
            return instance;
        }

        // A primary constructor has no body. Its parameters are members, and in a record also properties.
        foreach (var (parameter, argument) in constructor.Parameters.Zip(arguments, (parameter, argument) => (parameter, argument)))
        {
            instance.GetSlot(parameter).Value = argument;
            if (type.IsRecord && type.GetMembers(parameter.Name).FirstOrDefault() is IPropertySymbol property)
            {
                instance.GetSlot(property).Value = argument;
                walk.SharedData.ReadAll(argument, walk.Region);
            }
        }

        RunInitializers(creation, instance);
        TryFollow(creation, constructor, instance, arguments, frame);
        return instance;
    }

    /// <summary>Walks the code of a method, and returns its result. Returns null if the project does not have that code.</summary>
    public Value? TryFollow(IOperation operation, IMethodSymbol method, Value? receiver, IReadOnlyList<Value> arguments, Frame frame)
    {
        // The rules treat a service as a whole: it is used only in steps, or it is marked as deterministic.
        var isOfService = receiver is { IsService: true } && receiver != frame.This && !method.IsWorkflowCode();
        return isOfService ? null : Follow(operation, method, receiver, arguments, frame);
    }

    private Value? Follow(IOperation operation, IMethodSymbol method, Value? receiver, IReadOnlyList<Value> arguments, Frame frame)
    {
        var instance = (operation as IInvocationOperation)?.Instance ?? (operation as IMemberReferenceOperation)?.Instance;
        var targets = instance?.Syntax is BaseExpressionSyntax ? [method] : walk.Project.Code.FindTargets(method, receiver?.Class);
        var outer = method.MethodKind == MethodKind.LocalFunction ? frame.FindDeclaring(method) : null;
        Value? result = null;
        foreach (var target in targets)
        {
            if (target.IsDeterministic() || target.AssociatedSymbol.IsDeterministic())
            {
                result = walk.CreateValue();
            }
            else if (walk.Project.Code.FindBody(target) is { } body)
            {
                result = Enter(target, body, outer?.This ?? receiver ?? walk.CreateValue(), outer, arguments);
            }
        }

        return result;
    }

    /// <summary>A function that the walker does not enter may pass its delegates to a step.</summary>
    private static void SkipDelegates(IEnumerable<Value> arguments)
    {
        foreach (var closure in arguments.Select(argument => argument.Closure).OfType<Closure>())
        {
            closure.WasCalled = true;
        }
    }

    /// <summary>A service may change an object of the workflow that a step passes to it, as a repository sets the ID of a row.</summary>
    private void FindChangesOfService(MemberUse use, IMethodSymbol method, Value service, Frame frame)
    {
        var shared = method.Parameters.Zip(use.Arguments, (parameter, argument) => (parameter.Type, Value: argument))
            .Where(argument => argument.Type is { IsReferenceType: true, SpecialType: not SpecialType.System_String })
            .Select(argument => argument.Value)
            .FirstOrDefault(value => value.Region != walk.Region && value is { IsService: false, IsStatic: false, Closure: null });
        if (shared is null)
        {
            return;
        }

        Follow(use.Operation, method, service, use.Arguments, frame);
        if (shared.Class is { } entity && Changes.FindGeneratedKey(method, entity) is { } key && !shared.GetSlot(key).HasValue
            && use.Operation is IInvocationOperation call)
        {
            walk.Change(shared.GetSlot(key), call, call.Arguments[0].Value, replaces: true);
        }
    }

    private void RunInitializers(IObjectCreationOperation creation, Value instance)
    {
        if (!_running.Add(creation))
        {
            return;
        }

        var overwritten = creation.Initializer?.Initializers.OfType<ISimpleAssignmentOperation>()
            .Select(assignment => (assignment.Target as IMemberReferenceOperation)?.Member.Name)
            .ToArray() ?? [];
        var initializers =
            from type in instance.Class!.GetSelfAndBaseTypes().Where(walk.Project.Code.Declares)
            from member in type.GetMembers()
            where member is IFieldSymbol or IPropertySymbol && !member.IsStatic && !member.IsDeterministic()
                && !overwritten.Contains(member.Name)
            let value = walk.Project.Code.FindInitializer(member)
            where value is not null
            select (member, value);
        foreach (var (member, value) in initializers)
        {
            instance.GetSlot(member).Value = code.Evaluate(value, new(function: null, instance, outer: null, walk.Region));
        }

        _running.Remove(creation);
    }

    private Value Invoke(Value function, IReadOnlyList<Value> arguments)
    {
        if (function.Closure is not { } closure)
        {
            return walk.CreateValue();
        }

        closure.WasCalled = true;
        if (closure.Operation is IAnonymousFunctionOperation lambda)
        {
            return Enter(lambda.Symbol, lambda.Body, closure.Frame.This, closure.Frame, arguments);
        }

        if (!_running.Add(closure.Operation))
        {
            return walk.CreateValue();
        }

        var result = closure is { Method.IsExtensionMethod: true, Receiver: { } first }
            ? Call(closure.Operation, closure.Method.ReducedFrom ?? closure.Method, receiver: null, [first, .. arguments], closure.Frame)
            : Call(closure.Operation, closure.Method, closure.Receiver, arguments, closure.Frame);
        _running.Remove(closure.Operation);
        return result;
    }

    private Value Enter(IMethodSymbol function, IOperation body, Value self, Frame? outer, IReadOnlyList<Value> arguments)
    {
        if (function.IsStep() && !walk.Region.IsStep)
        {
            return RunIn(new(walk.Region, new()), () => Enter(function, body, self, outer, []));
        }

        _entries.TryGetValue((walk.Region, body), out var entries);
        if ((entries >= MaxEntries && arguments.All(argument => argument.Closure is null)) || !_running.Add(body))
        {
            SkipDelegates(arguments);
            return walk.CreateValue();
        }

        _entries[(walk.Region, body)] = entries + 1;
        walk.Entered.Add(function.OriginalDefinition);
        var definition = function.OriginalDefinition.PartialImplementationPart ?? function.OriginalDefinition;
        var frame = new Frame(definition, self, outer, walk.Region);
        foreach (var (parameter, argument) in definition.Parameters.Zip(arguments, (parameter, argument) => (parameter, argument)))
        {
            frame.GetVariable(parameter).Value = walk.CopyIfStruct(argument, parameter.Type);
        }

        var task = walk.CreateValue();
        if (function.IsAsync)
        {
            var started = walk.Operations.StartedCount;
            task.Operations = walk.Operations.WalkAsyncFunction(() => code.Evaluate(body, frame));
            task.Result = frame.Returned;
            if (function.ReturnsVoid && walk.Operations.StartedCount > started)
            {
                walk.Report(new(WorkflowRules.AsyncVoid, function.Locations[0]));
            }
        }
        else
        {
            code.Evaluate(body, frame);
        }

        _running.Remove(body);
        return function.IsAsync ? task : frame.Returned ?? task;
    }

    private Value RunIn(Region region, Func<Value> run)
    {
        var outer = walk.Region;
        walk.Region = region;
        var result = ReadResult(run());
        walk.Region = outer;

        // The result is stored as JSON, so it shares no object.
        var copy = new Value(outer) { IsUtc = result.IsUtc, CopiedFrom = region.Step };
        walk.Comparers.Store(result, region.IsStep ? copy : null);
        return copy;
    }

    private Value ReadResult(Value returned)
    {
        var result = returned.Result ?? returned;
        walk.SharedData.ReadAll(result, walk.Region);
        return result;
    }

    private void CallContext(MemberUse use, IMethodSymbol method)
    {
        walk.CheckContext(use);
        if (walk.Region.IsStep)
        {
            return;
        }

        var operation = new OpenOperation { HasOneAttempt = use.Arguments.Any(argument => argument.HasOneAttempt) };
        foreach (var (parameter, argument) in method.Parameters.Zip(use.Arguments, (parameter, argument) => (parameter, argument)))
        {
            switch (method.Name, parameter.Name)
            {
                case ("StepAsync", "body"):
                    use.Result.Result = RunIn(new(walk.Region, operation), () => Invoke(argument, []));
                    break;
                case ("LoopAsync", "body"):
                    RunRounds(argument, state: use.Arguments[1]);
                    break;
                case (_, "name" or "key" or "topicKey"):
                    walk.Locale.CheckName(argument);
                    break;
                default:
                    walk.SharedData.ReadAll(argument, walk.Region);
                    Invoke(argument, [new(walk.Region) { IsService = method.Name != "LoopAsync" }]);
                    break;
            }
        }

        if (method.Name is "StepAsync" or "LoopAsync" && method.TypeArguments.FirstOrDefault() is { } stored)
        {
            CheckStored(use, stored, method.Name == "StepAsync" ? "result of this step" : "state of this loop");
        }

        if (WaitCheck.FindEndlessWait(use) is { } endless)
        {
            walk.Report(endless);
        }

        if (method.Name is not ("To" or "NewChild" or "IsChanged" or "SetView"))
        {
            walk.Operations.Start(operation);
            use.Result.Operations = [operation];
        }
    }

    /// <summary>Only the first round gets the caller's object. Later rounds get a stored copy.</summary>
    private void RunRounds(Value body, Value state)
    {
        walk.Comparers.Store(state, copy: null);
        var rounds = 0;
        code.ControlFlow.Repeat(() => walk.Operations.WalkApart(() =>
            RunIn(new(walk.Region, step: null), () => Invoke(body, rounds++ == 0 ? [walk.CreateValue(), state] : []))));
    }

    private void CheckStored(MemberUse use, ITypeSymbol type, string what)
    {
        if (new StorableTypeCheck(walk.Project).FindFault(type, "the value") is { } fault)
        {
            // Not the whole call, which contains the code of the step.
            var name = use.Operation.ChildOperations.OfType<IArgumentOperation>().FirstOrDefault();
            walk.Report(new(WorkflowRules.UnstorableType, name ?? use.Operation, what, fault));
        }
    }

    private void CallExternal(MemberUse use, IMethodSymbol method)
    {
        var target = use.Operation is IInvocationOperation call ? Changes.FindChangedObject(call) : null;
        var isOnlyChange = target is not null && (method.ReturnsVoid || use.Operation.Parent is IExpressionStatementOperation);
        foreach (var input in use.Inputs.Where(input => !isOnlyChange || input != use.Subject))
        {
            walk.SharedData.ReadAll(input, walk.Region);
        }

        if (target is not null && use.Subject is { } changed)
        {
            walk.ChangeElements(changed, use.Operation, target, replaces: method.Name == "Clear");
        }

        if (use.Type == "System.Linq.Enumerable" && method.ReturnType.Name is "IEnumerable" or "IOrderedEnumerable")
        {
            use.Result.QuerySource = use.Subject?.QuerySource ?? use.Subject;
        }

        // A method such as Select calls its delegate for each element. A method such as Add only keeps it.
        foreach (var function in use.Arguments.Where(argument => argument.Closure is not null && target is null))
        {
            code.ControlFlow.Repeat(() => Invoke(function, use.Subject is { Closure: null } source ? [source.CreatePart()] : []));
        }

        walk.SharedData.Attempts.CheckStreams(use, walk.Region);
        walk.CheckExternal(use);
    }
}
