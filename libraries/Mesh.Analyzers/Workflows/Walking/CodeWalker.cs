using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>Walks the expressions and statements of a function in the order in which they run (abstract interpretation).</summary>
/// <remarks>
/// This class evaluates expressions and bounds the work. It passes calls to <see cref="CallWalker"/>, reads and assignments to
/// <see cref="VariableWalker"/>, and branches and loops to <see cref="ControlFlowWalker"/>. An unknown value is a new object without
/// facts, about which no rule reports anything.
/// </remarks>
internal sealed class CodeWalker
{
    /// <summary>The maximum number of operations, which bounds the time for one entry point.</summary>
    private const int MaxOperations = 200_000;

    /// <summary>
    /// The separate budget of steps. Steps may call much of the application, and the code after them must still be walked.
    /// </summary>
    private const int MaxStepOperations = 100_000;

    /// <summary>The maximum recursion depth, which bounds the stack.</summary>
    private const int MaxDepth = 250;

    private readonly Walk _walk;
    private readonly CallWalker _calls;
    private readonly VariableWalker _variables;
    private int _operations;
    private int _stepOperations;
    private int _depth;

    public CodeWalker(Walk walk)
    {
        _walk = walk;
        _calls = new(walk, this);
        _variables = new(walk, this, _calls);
        ControlFlow = new(walk, this, _variables);
    }

    public ControlFlowWalker ControlFlow { get; }

    /// <summary>Whether the walker has left out code, and has therefore not seen every call of a delegate.</summary>
    public bool IsIncomplete { get; private set; }

    private Region Region => _walk.Region;

    /// <summary>Walks a function about whose arguments nothing is known.</summary>
    public void Start(IMethodSymbol function)
    {
        var self = _walk.CreateValue();
        _variables.Workflow = function.ContainingType.IsWorkflow() ? self : null;
        _calls.Start(function, self);
    }

    public Value Evaluate(IOperation? operation, Frame frame)
    {
        var isExhausted = Region.IsStep ? ++_stepOperations > MaxStepOperations : ++_operations > MaxOperations;
        if (operation is null || isExhausted || _depth >= MaxDepth)
        {
            IsIncomplete |= operation is not null;
            return _walk.CreateValue();
        }

        _walk.CancellationToken.ThrowIfCancellationRequested();
        _depth++;
        var value = EvaluateByKind(operation, frame);
        _depth--;
        value.IsService |= _walk.Project.IsService(operation.Type);
        OrderCheck.MarkByType(value, operation.Type);
        return value;
    }

    public Value EvaluateChildren(IOperation operation, Frame frame)
    {
        foreach (var child in operation.ChildOperations)
        {
            Evaluate(child, frame);
        }

        return _walk.CreateValue();
    }

    public Value? EvaluateReceiver(IOperation? instance, Frame frame) => instance is null ? null : Evaluate(instance, frame);

    public Value[] EvaluateArguments(IEnumerable<IArgumentOperation> arguments, Frame frame) =>
    [
        .. arguments
            .Select(argument => (argument.Parameter?.Ordinal, Value: EvaluateArgument(argument, frame)))
            .OrderBy(argument => argument.Ordinal)
            .Select(argument => argument.Value),
    ];

    private Value EvaluateByKind(IOperation operation, Frame frame) => operation switch
    {
        INameOfOperation or IAttributeOperation or ILocalFunctionOperation => _walk.CreateValue(),
        IAnonymousFunctionOperation lambda => _calls.CreateDelegate(new(lambda, lambda.Symbol, receiver: null, frame)),
        IMethodReferenceOperation group => _calls.CreateDelegate(new(group, group.Method, EvaluateReceiver(group.Instance, frame), frame)),
        IDelegateCreationOperation creation => Evaluate(creation.Target, frame),
        ITranslatedQueryOperation query => Evaluate(query.Operation, frame),
        IConversionOperation { OperatorMethod: { } method } conversion => CallOperator(conversion, method, frame),
        IConversionOperation conversion => Evaluate(conversion.Operand, frame),
        IUnaryOperation { OperatorMethod: { } method } => CallOperator(operation, method, frame),
        IBinaryOperation { OperatorMethod: { } method } => CallOperator(operation, method, frame),
        IBinaryOperation { Type.SpecialType: SpecialType.System_String } or IInterpolatedStringOperation => BuildText(operation, frame),
        IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ContainingTypeInstance } => frame.This,
        IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ImplicitReceiver } => frame.Initialized ?? _walk.CreateValue(),
        IConditionalAccessInstanceOperation => frame.Tested ?? _walk.CreateValue(),
        IConditionalAccessOperation access => EvaluateConditionalAccess(access, frame),
        ILocalReferenceOperation local => _variables.Read(frame.GetVariable(local.Local), local),
        IParameterReferenceOperation parameter => _variables.Read(frame.GetVariable(parameter.Parameter), parameter),
        IFieldReferenceOperation or IPropertyReferenceOperation => _variables.ReadMember((IMemberReferenceOperation)operation, frame),
        IArrayElementReferenceOperation element => _variables.ReadElement(element, frame),
        IVariableDeclaratorOperation declarator =>
            _variables.Assign(declarator, Evaluate(declarator.GetVariableInitializer()?.Value, frame), declarator, frame),
        IDeconstructionAssignmentOperation assignment => _variables.Deconstruct(assignment, frame),
        ISimpleAssignmentOperation assignment => _variables.Assign(assignment.Target, Evaluate(assignment.Value, frame), assignment, frame),
        IAssignmentOperation assignment => _variables.Update(assignment.Target, assignment.Value, assignment, frame),
        IIncrementOrDecrementOperation increment => _variables.Update(increment.Target, operand: null, increment, frame),
        IInvocationOperation call => Invoke(call, frame),
        IObjectCreationOperation { Constructor: not null } creation => Create(creation, frame),
        IWithOperation copy => Initialize(EvaluateCopy(copy, frame), copy.Initializer, frame),
        IMemberInitializerOperation member => Initialize(Evaluate(member.InitializedMember, frame), member.Initializer, frame),
        ICollectionExpressionOperation collection => Collect(collection, frame),
        IAwaitOperation wait => Await(Evaluate(wait.Operation, frame)),
        IReturnOperation { Kind: OperationKind.Return } exit => frame.Returned = Evaluate(exit.ReturnedValue, frame),
        IConditionalOperation choice => ControlFlow.Branch(choice.Condition, [choice.WhenTrue, choice.WhenFalse], frame),
        ISwitchOperation choice => ControlFlow.Branch(choice.Value, choice.Cases, frame),
        ISwitchExpressionOperation choice => ControlFlow.Branch(choice.Value, choice.Arms, frame),
        IForEachLoopOperation loop => ControlFlow.Enumerate(loop, frame),
        ILoopOperation loop => ControlFlow.Loop(loop, frame),
        ITryOperation attempt => ControlFlow.Try(attempt, frame),
        _ => EvaluateChildren(operation, frame),
    };

    private Value EvaluateArgument(IArgumentOperation argument, Frame frame) => argument.Parameter?.RefKind switch
    {
        RefKind.Out => _variables.Assign(argument.Value, _walk.CreateValue(), argument, frame),
        RefKind.Ref => _variables.Update(argument.Value, operand: null, argument, frame),
        _ => Evaluate(argument.Value, frame),
    };

    private Value EvaluateConditionalAccess(IConditionalAccessOperation access, Frame frame)
    {
        var outer = frame.Tested;
        frame.Tested = Evaluate(access.Operation, frame);
        var value = Evaluate(access.WhenNotNull, frame);
        frame.Tested = outer;
        return value;
    }

    private Value EvaluateCopy(IWithOperation copy, Frame frame)
    {
        var original = Evaluate(copy.Operand, frame);
        _walk.SharedData.ReadAll(original, Region);
        return new(Region) { HasOneAttempt = original.HasOneAttempt };
    }

    private Value CallOperator(IOperation operation, IMethodSymbol method, Frame frame) =>
        _calls.Call(operation, method, receiver: null, [.. operation.ChildOperations.Select(operand => Evaluate(operand, frame))], frame);

    private Value Invoke(IInvocationOperation call, Frame frame) =>
        _calls.Call(call, call.TargetMethod, EvaluateReceiver(call.Instance, frame), EvaluateArguments(call.Arguments, frame), frame);

    private Value Create(IObjectCreationOperation creation, Frame frame) =>
        Initialize(_calls.Construct(creation, EvaluateArguments(creation.Arguments, frame), frame), creation.Initializer, frame);

    private Value Initialize(Value value, IOperation? initializer, Frame frame)
    {
        var outer = frame.Initialized;
        frame.Initialized = value;
        Evaluate(initializer, frame);
        frame.Initialized = outer;
        value.HasOneAttempt = AttemptCheck.SetsOneAttempt(initializer) ?? value.HasOneAttempt;
        return value;
    }

    private Value Collect(ICollectionExpressionOperation collection, Frame frame)
    {
        var result = new Value(Region) { LoopDepth = _walk.Enumerated.Count };
        if (collection.ConstructMethod is { } method && !collection.ConstructArguments.IsEmpty) // as in [with(comparer), …]
        {
            var arguments = EvaluateArguments(collection.ConstructArguments.OfType<IArgumentOperation>(), frame);
            _walk.Comparers.Check(new(collection, method, receiver: null, arguments, result));
        }

        foreach (var element in collection.Elements)
        {
            var value = Evaluate((element as ISpreadOperation)?.Operand ?? element, frame);
            _walk.SharedData.ReadAll(value, Region);
            if (element is ISpreadOperation && collection.Type?.Name.Contains("Sorted") != true)
            {
                result.TakeOrderFrom(value);
            }
        }

        return result;
    }

    private Value BuildText(IOperation operation, Frame frame)
    {
        var text = _walk.CreateValue();
        foreach (var part in operation.ChildOperations)
        {
            var hole = part as IInterpolationOperation;
            var expression = hole?.Expression ?? part;
            var value = Evaluate(expression, frame);
            _walk.SharedData.ReadAll(value, Region);
            text.CultureText ??= LocaleCheck.DependsOnCulture(expression, hole?.FormatString) ? expression : value.CultureText;
        }

        // A FormattableString is formatted later, with the culture that its receiver chooses.
        return operation.Parent is IConversionOperation { Type.Name: "FormattableString" or "IFormattable" } ? _walk.CreateValue() : text;
    }

    private Value Await(Value task)
    {
        if (!Region.IsStep)
        {
            _walk.Operations.Await(task);
        }

        var result = task.Result ?? _walk.CreateValue();
        result.TakeOrderFrom(task);
        return result;
    }
}
