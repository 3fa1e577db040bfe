using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>Walks reads and assignments of variables, members and array elements for the <see cref="CodeWalker"/>.</summary>
/// <remarks>It tracks which variables refer to the same object.</remarks>
internal sealed class VariableWalker(Walk walk, CodeWalker code, CallWalker calls)
{
    private readonly HashSet<ISymbol> _initialized = new(SymbolEqualityComparer.Default);
    private readonly Value _statics = new(walk.Region) { HoldsStatics = true };

    /// <summary>The workflow's object, or null if the walk has not started in a workflow's class.</summary>
    public Value? Workflow { get; set; }

    private Region Region => walk.Region;

    public Value Read(Slot slot, IOperation reference)
    {
        // A step that creates an object when it finds none works the same after a replay.
        if (!Region.IsStep || !reference.IsComparedWithNull())
        {
            walk.SharedData.Read(slot, Region);
        }

        if (Region.IsStep && reference.Type.Is("System.Threading", "CancellationToken") && BelongsToWorkflow(slot.Value))
        {
            walk.Report(new(WorkflowRules.FurtherWorkflowObjectInStep, reference, reference.Syntax.ToString(), CaptureCheck.UseStepToken));
        }

        return slot.Value;
    }

    public Value ReadElement(IArrayElementReferenceOperation element, Frame frame)
    {
        var array = code.Evaluate(element.ArrayReference, frame);
        foreach (var index in element.Indices)
        {
            code.Evaluate(index, frame);
        }

        walk.SharedData.Read(array.Elements, Region);
        if (!Region.IsStep)
        {
            walk.Order.ReportOrder(array, element);
        }

        return array.CreatePart();
    }

    public Value ReadMember(IMemberReferenceOperation reference, Frame frame)
    {
        var member = reference.Member;
        var receiver = code.EvaluateReceiver(reference.Instance, frame);
        var arguments = code.EvaluateArguments((reference as IPropertyReferenceOperation)?.Arguments ?? [], frame);
        if (member.IsDeterministic())
        {
            return new(Region) { IsService = true, IsUtc = true };
        }

        if (member is IPropertySymbol { GetMethod: { } getter }
            && calls.TryFollow(reference, getter, receiver, arguments, frame) is { } computed)
        {
            walk.CheckMember(new(reference, member, receiver, arguments, computed));
            return computed;
        }

        var owner = receiver ?? _statics;
        var slot = owner.GetSlot(member);
        if (!Region.IsStep && (member.IsStatic || owner == Workflow) && !IsPassedToStep(reference) && _initialized.Add(member))
        {
            EvaluateInitialValues(reference, slot);
        }

        if (member.ContainingType.GetFullName().StartsWith("System.", StringComparison.Ordinal))
        {
            walk.SharedData.Read(owner.Elements, Region); // such as Count
        }

        var value = arguments.Length > 0 ? owner.CreatePart() : Read(slot, reference);
        walk.CheckExternal(new(reference, member, receiver, arguments, value));
        return value;
    }

    public Value Deconstruct(IDeconstructionAssignmentOperation assignment, Frame frame)
    {
        if (SkipDeclaration(assignment.Target) is not ITupleOperation targets
            || assignment.Value.SkipConversions() is not ITupleOperation tuple)
        {
            return Assign(assignment.Target, code.Evaluate(assignment.Value, frame), assignment, frame);
        }

        var values = tuple.Elements.Select(element => code.Evaluate(element, frame)).ToArray();
        foreach (var (target, value) in targets.Elements.Zip(values, (target, value) => (target, value)))
        {
            Assign(target, value, assignment, frame);
        }

        return walk.CreateValue();
    }

    /// <summary>Walks a change that also reads its target, such as <c>+=</c>.</summary>
    public Value Update(IOperation target, IOperation? operand, IOperation change, Frame frame)
    {
        var before = code.Evaluate(target, frame);
        var added = code.Evaluate(operand, frame);
        var after = change is ICoalesceAssignmentOperation
            ? added
            : new(Region) { IsUtc = before.IsUtc, CultureText = before.CultureText ?? added.CultureText };
        return Assign(target, after, change, frame);
    }

    public Value Assign(IOperation target, Value value, IOperation change, Frame frame)
    {
        switch (SkipDeclaration(target))
        {
            case ITupleOperation tuple:
                foreach (var element in tuple.Elements)
                {
                    Assign(element, value.CreatePart(), change, frame);
                }

                break;
            case IVariableDeclaratorOperation declarator:
                frame.GetVariable(declarator.Symbol).Value = walk.CopyIfStruct(value, declarator.Symbol.Type);
                break;
            case ILocalReferenceOperation local:
                Store(frame.GetVariable(local.Local));
                break;
            case IParameterReferenceOperation parameter:
                Store(frame.GetVariable(parameter.Parameter));
                break;
            case IArrayElementReferenceOperation element:
                walk.ChangeElements(code.Evaluate(element.ArrayReference, frame), change, element.ArrayReference, replaces: false);
                break;
            case IMemberReferenceOperation reference when !reference.Member.IsDeterministic():
                AssignMember(reference);
                break;
        }

        return value;

        void AssignMember(IMemberReferenceOperation reference)
        {
            var receiver = code.EvaluateReceiver(reference.Instance, frame);
            var arguments = code.EvaluateArguments((reference as IPropertyReferenceOperation)?.Arguments ?? [], frame);
            walk.CheckMember(new(reference, reference.Member, receiver, arguments, walk.CreateValue()));
            if (reference.Member is IPropertySymbol { SetMethod: { } setter }
                && calls.TryFollow(reference, setter, receiver, [.. arguments, value], frame) is not null)
            {
                return;
            }

            if (arguments.Length > 0)
            {
                walk.ChangeElements(receiver!, change, reference.Instance!, replaces: false);
            }
            else
            {
                Store((receiver ?? _statics).GetSlot(reference.Member));
            }
        }

        void Store(Slot slot)
        {
            walk.Change(slot, change, target, replaces: true);
            slot.Value = walk.CopyIfStruct(value, target.Type);
        }
    }

    /// <summary>Whether an object is only the receiver of a step's method group, or an argument of a helper that can start steps.</summary>
    private static bool IsPassedToStep(IOperation reference) =>
        reference.GetAncestors().FirstOrDefault(ancestor => ancestor is not IConversionOperation) switch
        {
            IMethodReferenceOperation group => group.Method.IsStep(),
            IArgumentOperation { Parent: IInvocationOperation call } => call.TargetMethod.IsWorkflowCode()
                && reference.Type is { TypeKind: TypeKind.Class or TypeKind.Interface, IsRecord: false } type
                && !type.GetFullName().StartsWith("System.", StringComparison.Ordinal),
            _ => false,
        };

    private static IOperation SkipDeclaration(IOperation target) => (target as IDeclarationExpressionOperation)?.Expression ?? target;

    private bool BelongsToWorkflow(Value token) => token.Region != Region && token is { IsService: false, IsStatic: false };

    /// <summary>
    /// Walks the initializers of a member. Static members are initialized again in each process, and the workflow's members in each replay.
    /// </summary>
    private void EvaluateInitialValues(IMemberReferenceOperation reference, Slot slot)
    {
        // Creating a logger or a disposable resource does not affect the workflow's decisions.
        var isInfrastructure = reference.Type is { } type
            && (type.Name == "ILogger" || type.AllInterfaces.Any(part => part.SpecialType == SpecialType.System_IDisposable));
        if (isInfrastructure || !walk.Project.Code.Declares(reference.Member))
        {
            return;
        }

        var region = walk.Region;
        walk.Region = _statics.Region;
        foreach (var initial in walk.Project.Code.FindInitialValues(reference.Member))
        {
            var value = code.Evaluate(initial, new(function: null, slot.Owner, outer: null, Region));
            if (!slot.HasValue)
            {
                slot.Value = value;
            }
        }

        walk.Region = region;
    }
}
