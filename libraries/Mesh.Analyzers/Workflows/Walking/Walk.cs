using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>The state of one walk from one entry point, and the checks that observe it.</summary>
internal sealed class Walk
{
    private readonly MemberCheck _members;

    public Walk(ProjectFacts project, Action<Finding> report, CancellationToken cancellationToken)
    {
        Project = project;
        Report = report;
        CancellationToken = cancellationToken;
        SharedData = new(Operations, report);
        Order = new(report);
        Locale = new(report);
        Comparers = new(report);
        Catches = new(project.Code, report);
        _members = new(project, Operations, report);
    }

    public ProjectFacts Project { get; }

    public Action<Finding> Report { get; }

    public CancellationToken CancellationToken { get; }

    /// <summary>The code that the walk has reached.</summary>
    public Region Region { get; set; } = new(outer: null, step: null);

    public OpenOperations Operations { get; } = new();

    /// <summary>The sequences of the enclosing <c>foreach</c> loops.</summary>
    public Stack<Value> Enumerated { get; } = new();

    /// <summary>The functions that the walk has entered.</summary>
    public HashSet<ISymbol> Entered { get; } = new(SymbolEqualityComparer.Default);

    public SharedDataCheck SharedData { get; }

    public OrderCheck Order { get; }

    public LocaleCheck Locale { get; }

    public ComparerCheck Comparers { get; }

    public CatchCheck Catches { get; }

    public Value CreateValue() => new(Region);

    /// <summary>A struct of the application is copied, so changes to the copy do not reach the original.</summary>
    public Value CopyIfStruct(Value value, ITypeSymbol? type) =>
        type is { TypeKind: TypeKind.Struct } && (type.IsTupleType || !type.GetFullName().StartsWith("System.", StringComparison.Ordinal))
            ? CreateValue()
            : value;

    /// <summary>Checks the use of any member. A step may use all of them.</summary>
    public void CheckMember(MemberUse use)
    {
        if (!Region.IsStep)
        {
            _members.Check(use);
        }
    }

    /// <summary>Checks the use of a member whose code the walk cannot enter.</summary>
    public void CheckExternal(MemberUse use)
    {
        CheckContext(use);
        Comparers.Check(use);
        if (Region.IsStep)
        {
            LocaleCheck.FollowKind(use);
            return;
        }

        _members.Check(use);
        Order.Check(use);
        Locale.Check(use);
        Catches.AddUsed(use.Member);
    }

    /// <summary>A step must use no context, and a round only its own.</summary>
    public void CheckContext(MemberUse use)
    {
        if (!use.Member.IsOfContext() || use.Member.Name == "Key" || use.Subject is not { } context || context.Region == Region)
        {
            return;
        }

        var name = use.SubjectExpression?.Syntax.ToString() ?? "context";
        if (Region.IsStep)
        {
            Report(new(WorkflowRules.FurtherWorkflowObjectInStep, use.Operation, name, CaptureCheck.CallOutsideStep));
        }
        else if (Region.IsRound && use.Member.Name != "Now")
        {
            Report(new(WorkflowRules.FurtherCaptureInLoop, use.Operation, $"use the outer '{name}'", CaptureCheck.UseRoundContext));
        }
    }

    public void Change(Slot slot, IOperation change, IOperation target, bool replaces)
    {
        if (!Region.IsStep && slot.Owner is { IsStatic: true, HoldsStatics: false } && change is not ICoalesceAssignmentOperation)
        {
            Report(new(WorkflowRules.FurtherChangingValue, change, target.Syntax.ToString(), MemberCheck.AvoidStatic));
        }

        SharedData.Write(slot, Region, change, target, replaces);
    }

    /// <summary>A collection that a loop fills has the order of the loop's sequence.</summary>
    public void ChangeElements(Value collection, IOperation change, IOperation target, bool replaces)
    {
        Change(collection.Elements, change, target, replaces);
        if (target.Type?.Name.Contains("Sorted") != true
            && change is IInvocationOperation { TargetMethod.Name: "Add" or "Enqueue" or "Push" })
        {
            foreach (var sequence in Enumerated.Take(Enumerated.Count - collection.LoopDepth))
            {
                collection.TakeOrderFrom(sequence);
            }
        }
    }
}
